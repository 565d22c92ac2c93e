using System.Globalization;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>
/// The memory policy of a node: every fraction of its memory by which anything is decided. The table is in docs/internals/state.md, with
/// the reasons.
/// </summary>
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

    /// <summary>A node that holds so much tells those who write to it, before any workflow has reached its share there.</summary>
    internal long ReportsAt => Bytes / 8;

    /// <summary>A node that holds so much seals workflows soon after their end. Ended ones that take so much begin the history.</summary>
    internal long SealsAt => Bytes / 4;

    /// <summary>A node that holds so much is short of memory, and waits for no usual threshold before it seals.</summary>
    internal long ShortAt => Bytes / 8 * 3;

    /// <summary>A node that holds so much refuses new work.</summary>
    public long RefusesAt => Bytes / 2;

    /// <summary>One that has logged that it is full logs the end of it below this. What is held swings as workflows end.</summary>
    internal long RecoversAt => RefusesAt / 10 * 9;

    /// <summary>One that holds so much starts the tasks of one workflow at a time.</summary>
    public long WaitsAt => Bytes / 5 * 3;

    /// <summary>One that holds so much takes in nothing large: neither a result nor a pack.</summary>
    internal long FullAt => Bytes / 3 * 2;

    /// <summary>The same for the results of the workflow that goes on while the others wait.</summary>
    internal long CeilingAt => Bytes / 4 * 3;

    /// <summary>One that holds so much drops even the pages of repair that it has asked for, if they have new workflows.</summary>
    internal long DropsPagesAt => Bytes / 16 * 13;

    /// <summary>What one workflow may hold with its children.</summary>
    public long OfWorkflow => Bytes / 4;

    /// <summary>What one document may take while it is checked, or the values of one task while they are made.</summary>
    public long OfWork => Bytes / 3;

    /// <summary>What templates may save. A node that refuses new work would reach <see cref="CeilingAt"/> without them.</summary>
    internal long OfSharing => CeilingAt - RefusesAt;

    /// <summary>The workflows that go into one history file.</summary>
    internal long OfBatch => Bytes / 8;

    /// <summary>What a node that refuses new work still finds worth a history file.</summary>
    internal long OfLeastBatch => Bytes / 256;

    /// <summary>Once sealing has freed so much, a checkpoint is due.</summary>
    internal long OfCheckpoint => Bytes / 16;

    /// <summary>Once it has freed so much, it waits for that checkpoint.</summary>
    internal long OfReplay => Bytes / 4;

    /// <summary>What the workflows that went on in a full node may have added before no further one begins.</summary>
    internal long OfOverdraft => Bytes / 64;

    /// <summary>A change of what is held that is reported at once.</summary>
    internal long OfReportStep => Bytes / 64;

    /// <summary>What one queue or cache may hold.</summary>
    public long OfBuffer => Bytes / 32;

    /// <summary>What one reader keeps of the history files.</summary>
    public long OfPackCache => Math.Min(Bytes / 128, 8 << 20);

    /// <summary>What stays in memory of the index of history files.</summary>
    internal long OfIndex => Bytes / 16;

    // In canonical bytes, which grow ten to fifty times when they are read.
    internal long OfDefinitions => Math.Min(SharedDefinitions.BytesMax, Bytes / 512);

    /// <summary>A node that holds so much stores no result of that size. It is two thirds, but for large results on a small node.</summary>
    public long FailsAt(long resultBytes) => FailsAt(resultBytes, FullAt);

    /// <summary>The same with another limit in the place of two thirds.</summary>
    internal long FailsAt(long resultBytes, long limit) =>
        Math.Clamp(Bytes - Math.Min(ValuesOfReserve * resultBytes, ReserveMax), Bytes / 3, limit);

    /// <summary>
    /// What a large value takes of <see cref="OfBuffer"/> on its way. That is its size, but more on a small node, which has no room
    /// for the copies of as many values.
    /// </summary>
    internal long WeightOf(long valueBytes) =>
        Math.Max(valueBytes, valueBytes * Math.Min(valueBytes, WorkflowLimits.ResultBytesMax) * PartOfPlainWeight / Bytes);

    /// <summary>A size for people, rounded up.</summary>
    public static string Text(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{(bytes + (1 << 20) - 1) >> 20} MiB");
}
