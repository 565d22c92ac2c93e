using System.Globalization;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Derives a node's pressure thresholds and size limits from the memory that it may use. All values are in bytes. See
/// docs/internals/state.md.
/// </summary>
/// <param name="Bytes">The total memory that the node may use.</param>
internal readonly record struct MemoryShares(long Bytes)
{
    /// <summary>A limit that is larger than any machine's memory.</summary>
    public const long Unbounded = 1L << 50;

    // Error: NOT_ENOUGH_MEMORY (request). The document is too large for the node's memory.
    // Status: 413, `RESOURCE_EXHAUSTED`
    // Remedy: Split the work, or add memory.
    // Error: NOT_ENOUGH_MEMORY (workflow state). The operation would exceed the memory limit in the message.
    // Remedy: Split the workflow, or add memory.
    // Error: NOT_ENOUGH_MEMORY (attempt). The task or workflow needs more than its share of a node's
    // [memory](docs/operations/node.md#set-a-memory-limit).
    // Remedy: Pass less data, split the workflow, or add memory.
    // Error: NOT_ENOUGH_MEMORY (blocked run). The run needs more than its share of a node's memory.
    // Remedy: Add memory, or pass smaller values.
    /// <summary>The error code of an operation that needs more than its share of memory.</summary>
    public const string NotEnough = "NOT_ENOUGH_MEMORY";

    /// <summary>Arguments, results, requests and responses of at least this size are accounted while they are in transit.</summary>
    internal const int LargeValueBytes = 64 * 1024;

    // A value that is larger than 1/512 of the memory is weighted as more than its size.
    private const int PlainWeightDivisor = 512;

    // The free memory that a stream of large values needs, as a multiple of one value's size. It covers the copies in transit and headroom
    // for the garbage collector.
    private const int ReserveFactor = 160;
    private const long ReserveMax = 160L << 20;

    /// <summary>Gets the usage at which a node rejects new work.</summary>
    public long RefusesAt => ThresholdOf(MemoryPressure.Full);

    /// <summary>Gets the usage at which a node runs one workflow at a time.</summary>
    public long WaitsAt => ThresholdOf(MemoryPressure.Throttled);

    /// <summary>Gets the memory that one workflow and its children may use.</summary>
    public long OfWorkflow => Bytes / 4;

    /// <summary>Gets the memory that validating one document, or computing one task's arguments, may use.</summary>
    public long OfWork => Bytes / 3;

    /// <summary>
    /// Gets the most memory that may be saved by storing payloads as differences from templates. If a restart loses all of those savings, a
    /// node that had just begun to reject new work reaches only the critical level.
    /// </summary>
    internal long TemplateSavingsMax => ThresholdOf(MemoryPressure.Critical) - RefusesAt;

    /// <summary>Gets the memory of the workflows that go into one history file.</summary>
    internal long ArchiveBatchMax => Bytes / 8;

    /// <summary>Gets the smallest batch that is worth a history file on a node that is rejecting new work.</summary>
    internal long ArchiveBatchMin => Bytes / 256;

    /// <summary>Gets how much memory archiving can free before a checkpoint is due.</summary>
    internal long CheckpointThreshold => Bytes / 16;

    /// <summary>
    /// Gets how much memory archiving can free before it waits for that checkpoint. A restart would need that memory again.
    /// </summary>
    internal long ReplayMax => Bytes / 4;

    /// <summary>
    /// Gets the growth after which a node reports its usage again, and after which a throttled node starts no further workflow.
    /// </summary>
    internal long GrowthStep => Bytes / 64;

    /// <summary>Gets the memory that one queue or cache may use.</summary>
    public long OfBuffer => Bytes / 32;

    /// <summary>Gets the size of one reader's cache of history file blocks.</summary>
    public long OfPackCache => Math.Min(Bytes / 128, 8 << 20);

    /// <summary>Gets how much of the archive index stays in memory.</summary>
    internal long ArchiveIndexMax => Bytes / 16;

    // Measured in canonical bytes. A parsed definition is 10 to 50 times as large.
    internal long DefinitionCacheMax => Math.Min(DefinitionCache.BytesMax, Bytes / 512);

    /// <summary>Returns the usage at which a pressure level begins.</summary>
    internal long ThresholdOf(MemoryPressure level) => level switch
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
        while (level < MemoryPressure.Exhausted && usedBytes >= ThresholdOf(level + 1)) level++;
        return level;
    }

    /// <summary>
    /// Returns the usage at which a node no longer stores a result of that size. It is two thirds of the memory, or less for a large result
    /// on a small node.
    /// </summary>
    public long FailsAt(long resultBytes) => FailsAt(resultBytes, MemoryPressure.Severe);

    /// <summary>Returns the same usage, with the threshold of <paramref name="limit"/> in place of two thirds.</summary>
    internal long FailsAt(long resultBytes, MemoryPressure limit) =>
        Math.Clamp(Bytes - Math.Min(ReserveFactor * resultBytes, ReserveMax), Bytes / 3, ThresholdOf(limit));

    /// <summary>
    /// Returns how much of <see cref="OfBuffer"/> a large value takes while it is in transit. That is its size, or more on a small node,
    /// which has no space for the copies of as many values.
    /// </summary>
    internal long WeightOf(long valueBytes) =>
        Math.Max(valueBytes, valueBytes * Math.Min(valueBytes, WorkflowLimits.ResultBytesMax) * PlainWeightDivisor / Bytes);

    /// <summary>Formats a size for display, rounded up to whole mebibytes.</summary>
    public static string Text(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{(bytes + (1 << 20) - 1) >> 20} MiB");
}
