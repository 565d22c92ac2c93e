using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Finds the event (signal) that completes a <c>wait_for</c> task. Events are stored as cells of the top-level workflow, or of a workflow
/// that a method has called. An event's subkey consists of the hash of its name, the hash of its ID, and its timestamp.
/// </summary>
internal static class Events
{
    /// <summary>
    /// Returns the name of the event that a started wait expects. Returns null if the task only waits for a time, or if the name can't be
    /// resolved on this node yet.
    /// </summary>
    public static string? NameOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.Arguments["event"] is not { } written) return null;
        var given = StaleInputs.OfStatus(cells, task)?.Inputs.Select(GivenEnd.Of).ToList() ?? [];
        var name = new FlowValues().Resolve(written, new ValueScope(cells, task.Index) { Given = given, Generation = status.Generation });
        return name is null ? null : ValueTemplate.TextOf(name);
    }

    /// <summary>
    /// Returns the earliest event that can complete a wait, or null. If an event ID was stored several times, its earliest timestamp
    /// counts, together with the payload that has the lowest hash.
    /// </summary>
    public static (HlcTimestamp Stamp, byte[] Payload)? FirstFor(WorkflowCells root, string name, FollowedWait wait)
    {
        var named = root.From(CellKind.Event, new Subkey(StableHash.Of(name))).ToList();
        root.Home!.Budget.Spend((long)named.Count * CallBudget.OfItem);
        var copies = named.GroupBy(static cell => cell.Key.Subkey.B)
            .Where(same => Counts(same.First(), wait)).MinBy(static same => same.First().Timestamp);
        var payloads = copies?.Select(static cell => CellPayloads.Read(cell, EventValue.Read).Payload);
        return payloads is null ? null : (copies!.First().Timestamp, payloads.MinBy(static payload => StableHash.Of(payload))!);
    }

    /// <summary>Returns the timestamp of the last event that completed this wait in another round, or 0 if there is none.</summary>
    public static ulong LastUsed(WorkflowCells cells, int task, int generation)
    {
        var own = UseOf(cells, task, generation, default);
        var used = cells.Mailbox!.From(CellKind.EventUsed, new Subkey(own.A)).FirstOrDefault(cell => cell.Key.Subkey.C != own.C);
        return used is null ? 0 : ~used.Key.Subkey.B;
    }

    /// <summary>
    /// Returns the subkey of the cell that records that a wait has used an event. The timestamp is inverted, so that the latest use sorts
    /// first.
    /// </summary>
    public static Subkey UseOf(WorkflowCells cells, int task, int generation, HlcTimestamp stamp) =>
        new(TaskKeys.PathOf(cells, task), ~stamp.Value, RoundOf(cells, generation));

    // Identifies the round by the generations of all ancestors. The idempotency key can't serve, because a manual retry keeps that key but
    // needs a new event.
    private static ulong RoundOf(WorkflowCells? cells, int generation) =>
        StableHash.Of(cells?.Lineage is { } lineage ? RoundOf(cells.Parent, lineage.Round) : 0, (ulong)generation);

    private static bool Counts(Cell sent, FollowedWait wait) =>
        sent.Timestamp.Value > wait.EventsAfter && (wait.DeadlineMs == 0 || EventValue.TimeOf(sent) < wait.DeadlineMs);
}
