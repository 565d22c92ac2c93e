using System.Globalization;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>Divides a node's memory into pressure levels and size limits. Design: docs/internals/state.md.</summary>
/// <param name="Bytes">All that the node may use.</param>
public readonly record struct MemoryShares(long Bytes)
{
    /// <summary>More than any machine has.</summary>
    public const long Unbounded = 1L << 50;

    /// <summary>The error code of whatever needs more than its share.</summary>
    public const string NotEnough = "NOT_ENOUGH_MEMORY";

    /// <summary>From this size on, arguments, results, requests and answers are counted while they are on their way.</summary>
    internal const int LargeValueBytes = 64 * 1024;

    // A value of more than this part of the memory counts for more than its size.
    private const int PartOfPlainWeight = 512;

    // What a stream of large values needs beside what is held, in values: their copies on the way, and room for the garbage collector.
    private const int ValuesOfReserve = 160;
    private const long ReserveMax = 160L << 20;

    /// <summary>Gets the usage at which a node rejects new work.</summary>
    public long RefusesAt => StartOf(MemoryPressure.Full);

    /// <summary>Gets the usage at which a node runs one workflow at a time.</summary>
    public long WaitsAt => StartOf(MemoryPressure.Throttled);

    /// <summary>What one workflow may hold with its children.</summary>
    public long OfWorkflow => Bytes / 4;

    /// <summary>What one document may take while it is checked, or the values of one task while they are made.</summary>
    public long OfWork => Bytes / 3;

    /// <summary>What templates may save. A node that refuses new work would be at the critical level without them.</summary>
    internal long OfSharing => StartOf(MemoryPressure.Critical) - RefusesAt;

    /// <summary>The workflows that go into one history file.</summary>
    internal long OfBatch => Bytes / 8;

    /// <summary>What a node that refuses new work still finds worth a history file.</summary>
    internal long OfLeastBatch => Bytes / 256;

    /// <summary>Once sealing has freed so much, a checkpoint is due.</summary>
    internal long OfCheckpoint => Bytes / 16;

    /// <summary>Once it has freed so much, it waits for that checkpoint.</summary>
    internal long OfReplay => Bytes / 4;

    /// <summary>The growth after which a node reports its usage again, and a throttled one starts no further workflow.</summary>
    internal long OfStep => Bytes / 64;

    /// <summary>What one queue or cache may hold.</summary>
    public long OfBuffer => Bytes / 32;

    /// <summary>What one reader keeps of the history files.</summary>
    public long OfPackCache => Math.Min(Bytes / 128, 8 << 20);

    /// <summary>What stays in memory of the index of history files.</summary>
    internal long OfIndex => Bytes / 16;

    // In canonical bytes, which grow ten to fifty times when they are read.
    internal long OfDefinitions => Math.Min(SharedDefinitions.BytesMax, Bytes / 512);

    internal long StartOf(MemoryPressure level) => level switch
    {
        <= MemoryPressure.High => Bytes / 8 * (int)level,
        MemoryPressure.Full => Bytes / 2,
        MemoryPressure.Throttled => Bytes / 5 * 3,
        MemoryPressure.Severe => Bytes / 3 * 2,
        MemoryPressure.Critical => Bytes / 4 * 3,
        _ => Bytes / 16 * 13,
    };

    internal MemoryPressure PressureAt(long usedBytes)
    {
        var level = MemoryPressure.None;
        while (level < MemoryPressure.Exhausted && usedBytes >= StartOf(level + 1)) level++;
        return level;
    }

    /// <summary>A node that holds so much stores no result of that size. It is two thirds, but for large results on a small node.</summary>
    public long FailsAt(long resultBytes) => FailsAt(resultBytes, MemoryPressure.Severe);

    /// <summary>The same with another limit in the place of two thirds.</summary>
    internal long FailsAt(long resultBytes, MemoryPressure limit) =>
        Math.Clamp(Bytes - Math.Min(ValuesOfReserve * resultBytes, ReserveMax), Bytes / 3, StartOf(limit));

    /// <summary>
    /// What a large value takes of <see cref="OfBuffer"/> on its way. That is its size, but more on a small node, which has no room
    /// for the copies of as many values.
    /// </summary>
    internal long WeightOf(long valueBytes) =>
        Math.Max(valueBytes, valueBytes * Math.Min(valueBytes, WorkflowLimits.ResultBytesMax) * PartOfPlainWeight / Bytes);

    /// <summary>A size for people, rounded up.</summary>
    public static string Text(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{(bytes + (1 << 20) - 1) >> 20} MiB");
}
