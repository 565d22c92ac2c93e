using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the event (signal) that completes a <c>wait_for</c> task. Events are stored as cells of a mailbox, which is the top-level workflow
/// or a workflow that a method has called. An event's subkey consists of the hash of its name (<c>A</c>), the hash of its ID (<c>B</c>),
/// and its timestamp (<c>C</c>). A wait inside an <c>until</c> loop runs in several rounds, and each round needs a new event.
/// </summary>
internal static class EventMatcher
{
    /// <summary>
    /// Returns the name of the event that a started wait expects. Returns null if the task only waits for a time, or if the name can't be
    /// resolved on this node yet.
    /// </summary>
    public static string? NameOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.Arguments["event"] is not { } nameTemplate) return null;
        var recordedInputs = StaleInputs.RecordedInputsOf(cells, task)?.Inputs.Select(DependencyOutcome.Of).ToList() ?? [];
        var name = new FlowValueResolver().Resolve(nameTemplate, new ValueScope(cells, task.Index)
        {
            Given = recordedInputs,
            Generation = status.Generation,
        });
        return name is null ? null : ValueTemplate.TextOf(name);
    }

    /// <summary>
    /// Returns the events that can complete a wait, earliest first. If an event ID was stored several times, its earliest timestamp counts,
    /// together with the payload that has the lowest hash.
    /// </summary>
    public static IEnumerable<(HlcTimestamp Timestamp, byte[] Payload)> EventsFor(WorkflowCells root, string name, WaitTarget wait)
    {
        var named = root.CellsFrom(CellKind.Event, new Subkey(StableHash.Of(name))).ToList();
        root.OwningBucket!.Budget.Spend((long)named.Count * TurnBudget.ItemCost);
        var eligible = named.GroupBy(static cell => cell.Key.Subkey.B).Where(copies => IsEligible(copies.First(), wait));

        // A heap takes linear time to build, and usually only its first event is needed.
        var byTime = new PriorityQueue<IEnumerable<Cell>, (HlcTimestamp, int)>(
            eligible.Select(static (copies, index) => ((IEnumerable<Cell>)copies, (copies.First().Timestamp, index))));
        while (byTime.TryDequeue(out var copies, out _))
        {
            var payloads = copies.Select(static cell => CellPayloads.Read(cell, EventValue.Read).Payload);
            yield return (copies.First().Timestamp, payloads.MinBy(static payload => StableHash.Of(payload))!);
        }
    }

    /// <summary>Returns the timestamp of the last event that completed this wait in another round, or 0 if there is none.</summary>
    public static ulong LastUsedTimestamp(WorkflowCells cells, int task, int generation)
    {
        var currentUse = UsageKeyOf(cells, task, generation, default);
        var used = cells.Mailbox!.CellsFrom(CellKind.EventUsed, new Subkey(currentUse.A))
            .FirstOrDefault(cell => cell.Key.Subkey.C != currentUse.C);
        return used is null ? 0 : ~used.Key.Subkey.B;
    }

    /// <summary>Returns the timestamp of the last event with this name that completed any wait, or 0 if there is none.</summary>
    public static ulong LastUsedTimestamp(WorkflowCells root, string name)
    {
        var used = root.Run!.Cache.UsedEvents ??= [.. root.OfKind(CellKind.EventUsed).Select(static cell => ~cell.Key.Subkey.B)];
        return root.CellsFrom(CellKind.Event, new Subkey(StableHash.Of(name))).Select(static cell => cell.Timestamp.Value)
            .Where(used.Contains).DefaultIfEmpty().Max();
    }

    /// <summary>
    /// Returns the subkey of the cell that records that a wait has used an event. <c>A</c> identifies the wait, <c>B</c> is the event's
    /// timestamp, and <c>C</c> identifies the round. The timestamp is inverted, so that the latest use sorts first.
    /// </summary>
    public static Subkey UsageKeyOf(WorkflowCells cells, int task, int generation, HlcTimestamp timestamp) =>
        new(TaskKeys.PathHashOf(cells, task), ~timestamp.Value, RoundHashOf(cells, generation));

    // Identifies the round by the generations of all ancestors. The idempotency key can't serve, because a manual retry keeps that key but
    // needs a new event.
    private static ulong RoundHashOf(WorkflowCells? cells, int generation) =>
        StableHash.Of(cells?.Lineage is { } lineage ? RoundHashOf(cells.Parent, lineage.Round) : 0, (ulong)generation);

    private static bool IsEligible(Cell sent, WaitTarget wait) =>
        sent.Timestamp.Value > wait.EventsAfter && (wait.DeadlineMs == 0 || EventValue.ArrivalTimeOf(sent) < wait.DeadlineMs);
}
