using System.Globalization;

namespace Swim.Core.Cells;

/// <summary>How the memory of a node is divided. Design: docs/internals/state.md.</summary>
/// <param name="Bytes">All that the node may use.</param>
public readonly record struct MemoryShares(long Bytes)
{
    /// <summary>More than any machine has.</summary>
    public const long Unbounded = 1L << 50;

    /// <summary>The error code of whatever needs more than its share.</summary>
    public const string NotEnough = "NOT_ENOUGH_MEMORY";

    // What a stream of large values needs beside what is held, in values: their copies on the way, and room for the garbage collector.
    private const int ValuesOfReserve = 160;
    private const long ReserveMax = 160L << 20;

    /// <summary>A node that holds so much refuses new work.</summary>
    public long RefusesAt => Bytes / 2;

    /// <summary>One that holds so much starts no task.</summary>
    public long WaitsAt => Bytes / 5 * 3;

    /// <summary>What one workflow may hold with its children.</summary>
    public long OfWorkflow => Bytes / 4;

    /// <summary>What one document may take while it is checked, or the values of one task while they are made.</summary>
    public long OfWork => Bytes / 3;

    /// <summary>What one queue or cache may hold.</summary>
    public long OfBuffer => Bytes / 32;

    /// <summary>What one reader keeps of the history files.</summary>
    public long OfPackCache => Math.Min(Bytes / 128, 8 << 20);

    /// <summary>What stays in memory of the index of history files.</summary>
    internal long OfIndex => Bytes / 16;

    // In canonical bytes, which grow ten to fifty times when they are read.
    internal long OfDefinitions => Math.Min(SharedDefinitions.BytesMax, Bytes / 512);

    /// <summary>A node that holds so much stores no result of that size. It is two thirds, but for large results on a small node.</summary>
    public long FailsAt(long resultBytes) =>
        Math.Clamp(Bytes - Math.Min(ValuesOfReserve * resultBytes, ReserveMax), Bytes / 3, Bytes / 3 * 2);

    /// <summary>A size for people, rounded up.</summary>
    public static string Text(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{(bytes + (1 << 20) - 1) >> 20} MiB");
}
