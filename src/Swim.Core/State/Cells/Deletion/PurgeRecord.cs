using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Describes one atomic cleanup of a bucket's replica, as it is applied in memory and written to the log. It can raise the low-water mark,
/// drop tombstones, quarantine workflows, and retire writer IDs.
/// </summary>
/// <param name="Bucket">The bucket's number.</param>
/// <param name="LowWaterMark">
/// The new low-water mark. A workflow that is unknown to the replica and was submitted before this time counts as deleted, and is rejected.
/// The value has no effect if the current mark is higher.
/// </param>
/// <param name="DroppedTombstones">The workflows whose tombstones are dropped.</param>
/// <param name="Quarantined">
/// The workflows whose cells are moved out of the replicated state but kept, for example because every other home owner rejects them.
/// </param>
internal sealed record PurgeRecord(
    int Bucket, HlcTimestamp LowWaterMark, IReadOnlyList<WorkflowId> DroppedTombstones, IReadOnlyList<WorkflowId> Quarantined)
{
    /// <summary>
    /// The writer IDs to remove from the causal context, each with the last sequence number that was seen. The default is none.
    /// </summary>
    public IReadOnlyList<(ulong Writer, ulong Seq)> RetiredWriters { get; init; } = [];
}
