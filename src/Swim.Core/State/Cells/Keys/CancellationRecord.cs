using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Records the latest cancellation of a job key, so that an earlier submission with that key is cancelled even if it arrives late. The
/// record is stored as a tombstone (the cell that normally marks a deleted workflow) under an ID derived from the key, so it replicates and
/// expires like any tombstone. It stays for the tombstones' grace period, and until every member has received it. See
/// docs/internals/jobs.md.
/// </summary>
/// <param name="Call">The ID of the client call that cancelled the key. Submissions with a lower call ID are cancelled.</param>
/// <param name="Namespace">
/// The key's namespace. The key is identified only by a hash, and a collision must not affect another namespace.
/// </param>
internal sealed record CancellationRecord(CallId Call, string Namespace)
{
    // The second half of every record's workflow ID, which is "key_mark" in ASCII.
    private const ulong IdContent = 0x6B65_795F_6D61_726B;

    /// <summary>When the record was written.</summary>
    public HlcTimestamp Timestamp { get; private init; }

    /// <summary>
    /// Returns the ID of a key's record. <paramref name="keyPlace"/> is the key's placement hash, which is the first half of a workflow ID
    /// and selects its bucket. The record's hash differs only in the lowest bit, so it is in the same bucket.
    /// </summary>
    public static WorkflowId IdOf(ulong keyPlace) => new(keyPlace ^ 1, IdContent);

    /// <summary>Returns the key's placement hash if the ID belongs to a cancellation record, and null otherwise.</summary>
    public static ulong? KeyPlaceOf(WorkflowId id) => id.Content == IdContent ? id.Place ^ 1 : null;

    /// <summary>Returns true if the tombstone holds a cancellation record or a <see cref="KeyRecord"/>.</summary>
    public static bool IsStoredIn(Cell tombstone) => tombstone.Key.Workflow.Content == IdContent;

    /// <summary>
    /// Returns true if the tombstone holds a real cancellation record, as opposed to a <c>KeyRecord</c>. Such a record is never archived,
    /// because a planner must see it without reading the disk.
    /// </summary>
    public static bool StaysInMemory(Cell tombstone) =>
        IsStoredIn(tombstone) && CellPayloads.Tombstone(tombstone).Outcome != KeyRecord.Outcome;

    /// <summary>Returns the placement hash of the key that the cell cancels, or null for any other cell.</summary>
    public static ulong? CancelledKeyOf(Cell cell) =>
        cell.Key.Kind == CellKind.Tombstone && StaysInMemory(cell) ? KeyPlaceOf(cell.Key.Workflow) : null;

    public static CancellationRecord? Find(Bucket bucket, ulong keyPlace) =>
        bucket.Tombstones.Find(IdOf(keyPlace)) is { } cell && CellPayloads.Tombstone(cell).Cancellation is { } cancellation
            ? cancellation with { Timestamp = cell.Timestamp }
            : null;
}
