using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The constants of the backup file format, which <c>BackupWriter</c> and <c>BackupReader</c> share. See docs/internals/backups.md.
/// </summary>
internal static class BackupFormat
{
    /// <summary>The format version that is written. The reader rejects higher versions.</summary>
    public const uint Version = 1;

    /// <summary>The maximum size of a block, compressed or not. It is several times what a page or the largest header takes.</summary>
    public const int BlockBytesMax = 8 << 20;

    public static ReadOnlySpan<byte> Magic => "SWIMBKUP"u8;
}

/// <summary>The kind of a block in a backup file, which is the first field of its content.</summary>
internal enum BackupBlock : byte
{
    Head = 1,
    Cells = 2,
    End = 3,
}

/// <summary>The header of a backup file.</summary>
/// <param name="Cluster">The name of the cluster that was backed up.</param>
/// <param name="BegunMs">
/// When the backup began, in milliseconds since 1970. The backup contains everything that was acknowledged before then.
/// </param>
/// <param name="Members">The cluster's members, each with its epoch (its startup counter).</param>
internal sealed record BackupHead(string Cluster, long BegunMs, IReadOnlyList<(NodeId Id, ulong Epoch)> Members);

/// <summary>
/// One page of a bucket's cells in a backup file. <paramref name="IsArchived"/> is true if they came from history files, which implies that
/// a planner has already evaluated their workflows in this state.
/// </summary>
internal sealed record BackupCells(DeltaFrame Frame, bool IsArchived);

/// <summary>Thrown when a backup can't be restored. The message is a complete sentence that explains why.</summary>
internal sealed class BackupException(string message) : Exception(message)
{
    internal bool NeedsMoreMemory { get; init; }
}
