using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Control;

/// <summary>Which event meets a wait. Events are cells of the top-level workflow, or of one that a workflow method has called.</summary>
internal static class Events
{
    /// <summary>The event that a started wait is for; null where it is for a time, or while the name cannot be made here.</summary>
    public static string? NameOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.Arguments["event"] is not { } written) return null;
        var given = StaleInputs.OfStatus(cells, task)?.Inputs.Select(GivenEnd.Of).ToList() ?? [];
        var name = new FlowValues().Resolve(written, new ValueScope(cells, task.Index) { Given = given, Generation = status.Generation });
        return name is null ? null : ValueTemplate.TextOf(name);
    }

    /// <summary>
    /// The earliest event that counts for a wait. An ID has its earliest stamp, and of two payloads that with the lower hash.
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

    /// <summary>The stamp of the last event that met this wait in another round; 0 for none.</summary>
    public static ulong LastUsed(WorkflowCells cells, int task, int generation)
    {
        var own = UseOf(cells, task, generation, default);
        var used = cells.Mailbox!.From(CellKind.EventUsed, new Subkey(own.A)).FirstOrDefault(cell => cell.Key.Subkey.C != own.C);
        return used is null ? 0 : ~used.Key.Subkey.B;
    }

    public static Subkey UseOf(WorkflowCells cells, int task, int generation, HlcTimestamp stamp) =>
        new(TaskKeys.PathOf(cells, task), ~stamp.Value, RoundOf(cells, generation));

    // Not by the idempotency key: a retry by hand keeps that, and needs a new event all the same.
    private static ulong RoundOf(WorkflowCells? cells, int generation) =>
        StableHash.Of(cells?.Lineage is { } lineage ? RoundOf(cells.Parent, lineage.Round) : 0, (ulong)generation);

    private static bool Counts(Cell sent, FollowedWait wait) =>
        sent.Timestamp.Value > wait.EventsAfter && (wait.DeadlineMs == 0 || EventValue.TimeOf(sent) < wait.DeadlineMs);
}
