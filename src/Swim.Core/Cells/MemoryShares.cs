using System.Globalization;

namespace Swim.Core.Cells;

/// <summary>How the memory of a node is divided. Design: docs/design/limits.md.</summary>
/// <param name="Bytes">All that the node may use.</param>
public readonly record struct MemoryShares(long Bytes)
{
    /// <summary>More than any machine has.</summary>
    public const long Unbounded = 1L << 50;

    /// <summary>The error code of whatever needs more than its share.</summary>
    public const string NotEnough = "NOT_ENOUGH_MEMORY";

    /// <summary>A node that holds so much refuses new work.</summary>
    public long RefusesAt => Bytes / 2;

    /// <summary>One that holds so much starts no task.</summary>
    public long WaitsAt => Bytes / 5 * 3;

    /// <summary>One that holds so much stores no large result of a task that was running already.</summary>
    public long FailsAt => Bytes / 3 * 2;

    /// <summary>What one workflow may hold with its children.</summary>
    public long OfWorkflow => Bytes / 4;

    /// <summary>What one document may take while it is checked, or the values of one task while they are made.</summary>
    public long OfWork => Bytes / 3;

    /// <summary>What one queue or cache may hold.</summary>
    public long OfBuffer => Bytes / 16;

    // In canonical bytes, which grow ten to fifty times when they are read.
    internal long OfDefinitions => Math.Min(SharedDefinitions.BytesMax, Bytes / 512);

    /// <summary>A size for people, rounded up.</summary>
    public static string Text(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{(bytes + (1 << 20) - 1) >> 20} MiB");
}
