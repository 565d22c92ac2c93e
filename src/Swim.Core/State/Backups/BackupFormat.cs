using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Backups;

/// <summary>What the writer and the reader of a backup file share. Format: docs/internals/backups.md.</summary>
internal static class BackupFormat
{
    /// <summary>The version written. A reader refuses higher ones.</summary>
    public const uint Version = 1;

    /// <summary>Of a block, stored or not: several times what a page or the largest head takes.</summary>
    public const int BlockBytesMax = 8 << 20;

    public static ReadOnlySpan<byte> Magic => "SWIMBKUP"u8;
}

/// <summary>The number with which the content of a block begins.</summary>
internal enum BackupBlock : byte
{
    Head = 1,
    Cells = 2,
    End = 3,
}

/// <summary>What a backup says of itself.</summary>
/// <param name="Cluster">The name of the cluster that it was made of.</param>
/// <param name="BegunMs">When it began, in milliseconds since 1970. It has all that was acknowledged before.</param>
/// <param name="Members">The members of that cluster, each with its boot counter.</param>
public sealed record BackupHead(string Cluster, long BegunMs, IReadOnlyList<(NodeId Id, ulong Epoch)> Members);

/// <summary>Cells of one bucket. <paramref name="IsSealed"/> says that a planner has seen their workflows as they are.</summary>
internal sealed record BackupCells(DeltaFrame Frame, bool IsSealed);

/// <summary>A backup cannot be restored. The message says why, as a whole sentence.</summary>
public sealed class BackupException(string message) : Exception(message)
{
    internal bool NeedsMoreMemory { get; init; }
}
