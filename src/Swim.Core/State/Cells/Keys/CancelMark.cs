using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The latest cancel of a key. It is stored as a tombstone beside the key's place, so it spreads and expires as tombstones do: it stays
/// for the grace period, and until every member has heard of it. Design: docs/internals/jobs.md.
/// </summary>
/// <param name="Call">Calls before this one are cancelled.</param>
/// <param name="Namespace">The namespace of the key. Places are hashes, and must not let one namespace reach into another.</param>
internal sealed record CancelMark(CallId Call, string Namespace)
{
    private const ulong Content = 0x6B65_795F_6D61_726B;

    /// <summary>When it was written.</summary>
    public HlcTimestamp Timestamp { get; private init; }

    public static WorkflowId IdOf(ulong keyPlace) => new(keyPlace ^ 1, Content);

    /// <summary>Returns the place of the key if the ID is that of a mark, and null otherwise.</summary>
    public static ulong? KeyPlaceOf(WorkflowId id) => id.Content == Content ? id.Place ^ 1 : null;

    /// <summary>True for a tombstone that holds a mark or a <see cref="KeyRecord"/>.</summary>
    public static bool IsIn(Cell tombstone) => tombstone.Key.Workflow.Content == Content;

    /// <summary>True for a tombstone that holds a mark. It is never sealed, because a planner must see it without a read.</summary>
    public static bool StaysInMemory(Cell tombstone) => IsIn(tombstone) && CellPayloads.Tombstone(tombstone).Outcome != KeyRecord.Outcome;

    public static CancelMark? Find(Bucket bucket, ulong keyPlace) =>
        bucket.Forgotten.Find(IdOf(keyPlace)) is { } cell && CellPayloads.Tombstone(cell).Mark is { } mark
            ? mark with { Timestamp = cell.Timestamp }
            : null;
}
