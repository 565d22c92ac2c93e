using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Runs <see cref="ControlTools.Wait"/> tasks, which wait for a delay or an event (signal). A wait uses no slot: it costs only its status,
/// a timer, and an in-memory listener under the event's name.
/// </summary>
internal sealed class WaitTaskRunner(
    TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans, ControlTaskWriter controls, TaskOutcomeWriter outcomes,
    HeldDecisions holds)
{
    public void Begin(ValueScope scope)
    {
        var values = new FlowValueResolver();
        var arguments = values.ResolveArguments(scope) ?? [];
        foreach (var error in arguments.Select(static argument => WaitTerms.ValidateArgument(argument.Key, argument.Value))
            .OfType<string>())
            values.Fail(ToolFailureCode.InvalidArgument, error);
        var (task, failure) = (scope.Cells.Definition!.Tasks[scope.Task!.Value], values.Failure);
        var after = EventMatcher.LastUsedTimestamp(scope.Cells, task.Index, scope.Generation);
        if (failure is null && arguments["event"] is { } resolved)
        {
            var name = ValueTemplate.TextOf(resolved);
            failure = SharedApprovalCheck.TryReserve(scope.Cells, task, scope.Generation, name);
            after = Math.Max(after, SharedApprovalCheck.LastSpentTimestamp(scope.Cells, task, name));
        }

        if (failure is not null) controls.FailToStart(scope, failure);
        else controls.Begin(scope, new WaitTarget(after, Math.Min(WaitTerms.DeadlineMs(arguments, StartMsOf(scope)), DueByMsOf(scope))));
    }

    /// <summary>
    /// Finishes a wait if its event or deadline has come. This is also called for a finished wait, because an earlier event may arrive from
    /// the other side of a partition.
    /// </summary>
    public void Reconcile(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait)
    {
        var isOpen = !status.State.IsTerminal();
        if (isOpen && cells.Run!.MustStop(task)) outcomes.Cancel(cells, task.Index, status, null);
        else if (status.State == TaskState.Cancelled) return;
        else if (!task.Arguments.ContainsKey("event")) AwaitDelay(cells, task, status, wait);
        else if (EventMatcher.NameOf(cells, task, status) is { } name) Listen(cells, task, status, wait, name);
        else if (isOpen) replans.AddDelayed(cells.Id, task.Index);
    }

    /// <summary>Replans the waits in a workflow's tree that are listening for its new events.</summary>
    public void Deliver(WorkflowCells root)
    {
        var cache = root.Run!.Cache;

        // NewEvents is null if the listeners may be incomplete, as after a takeover. All waits are then checked.
        var due = cache.NewEvents?.SelectMany(name => cache.Listeners.GetValueOrDefault(name) ?? []) ?? root.Tree().SelectMany(WaitsOf);
        foreach (var (workflow, task) in due)
        {
            if (root.FindRelative(workflow) is { } cells) replans.AddNow(cells, task);
        }

        cache.NewEvents = [];
    }

    // The time for which a job has waited for its key counts toward its delay. A continuation's delay begins when its parent finishes.
    private long StartMsOf(ValueScope scope) =>
        scope.Cells is { Generation: 0, Submission.Options: { After: null } options } cells
            && (cells.IsKeyGuarded || options.DelayStartMs > 0) && cells.Definition!.Tasks[scope.Task!.Value].IsInitialDelay
            ? Math.Min(options.DelayStartMs > 0 ? options.DelayStartMs : cells.Created.PhysicalMs, turn.Now.WallMs)
            : turn.Now.WallMs;

    // A debounced job with a maximum delay has a deadline that also ends its initial delay.
    private static long DueByMsOf(ValueScope scope) =>
        scope.Cells.Submission!.Options is { DueByMs: > 0 and var dueByMs }
            && scope.Cells.Definition!.Tasks[scope.Task!.Value].IsInitialDelay
            ? dueByMs
            : long.MaxValue;

    private static IEnumerable<(WorkflowId Workflow, int Task)> WaitsOf(WorkflowCells cells) =>
        cells.Definition!.Tasks.Where(static task => task.Tool == ControlTools.Wait).Select(task => (cells.Id, task.Index));

    private void Listen(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait, string name)
    {
        // Events are stored in the top-level workflow, or in the nearest workflow that a method has called.
        var root = cells.Mailbox!;
        var listeners = root.Run!.Cache.Listeners;
        (listeners.GetValueOrDefault(StableHash.Of(name)) ?? (listeners[StableHash.Of(name)] = [])).Add((cells.Id, task.Index));
        SharedApprovalCheck.OnListening(cells, task, name);
        foreach (var (timestamp, payload) in EventMatcher.EventsFor(root, name, wait))
        {
            if (OutcomeOf(cells, task, status, name, payload) is not { } outcome) continue;
            var use = EventMatcher.UsageKeyOf(cells, task.Index, status.Generation, timestamp);
            if (root.Find(CellKind.EventUsed, use) is null) writes.Write(new CellKey(root.Id, CellKind.EventUsed, use), CellPayloads.Empty);
            controls.TrySettle(cells, task, status, outcome);
            return;
        }

        var timeout = ControlOutcome.Failed(FlowCodes.Timeout, $"No event '{name}' came within 'timeout' of 'wait_for'.");
        AwaitDeadline(cells, task, status, wait, timeout);
    }

    // Returns null for an unclear answer to an approval, which the wait ignores. Such a signal is stored only if the node that received it
    // couldn't tell that it was for an approval, or is older than version 0.8.
    private static ControlOutcome? OutcomeOf(WorkflowCells cells, TaskDefinition task, TaskStatus status, string name, byte[] payload)
    {
        if (FlowValueResolver.ComparesResultsOf(cells.Definition!)) payload = JsonRewriter.Canonical(payload).ToArray();

        // With 'until', the document itself decides what a rejection means.
        var isYes = task.Flow.Until is null && ApprovalAnswer.HasRejection(payload) ? false
            : !WaitTerms.NeedsAnswer(task, name) || HasSucceededWith(cells, task, status, payload) ? true
            : ApprovalAnswer.Of(payload);
        return isYes switch
        {
            true => new ControlOutcome(payload),
            false => ControlOutcome.Failed(FlowCodes.Rejected, $"'{name}' was rejected: {System.Text.Encoding.UTF8.GetString(payload)}"),
            null => null,
        };
    }

    // Older versions took more payloads as a yes. Later tasks may have acted on such a decision, so it isn't revised.
    private static bool HasSucceededWith(WorkflowCells cells, TaskDefinition task, TaskStatus status, byte[] payload) =>
        status.State == TaskState.Succeeded && cells.WinnerOf(task.Index) is { } result
        && RunPayloads.Result(result).Hash == Blob.FingerprintOf(payload);

    private void AwaitDelay(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait)
    {
        if (status.State.IsTerminal()) return;
        if (Rescheduler.RescheduledDueMsOf(cells, task, status, wait) is { } dueMs && dueMs != wait.DeadlineMs)
        {
            new Rescheduler(turn, writes).Reschedule(cells, task, dueMs);
            (status, wait) = (cells.StatusOf(task.Index)!, wait with { DeadlineMs = dueMs });
        }

        AwaitDeadline(cells, task, status, wait, new ControlOutcome([.. "null"u8]));
    }

    private void AwaitDeadline(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait, ControlOutcome outcome)
    {
        if (status.State.IsTerminal() || wait.DeadlineMs == 0 || store.System.Pause.IsPaused) return;
        var isCritical = cells.Definition!.Tasks[^1].Scheduling.Priority == Priority.Critical;
        if (wait.DeadlineMs > turn.Now.WallMs) replans.AddAfter(wait.DeadlineMs - turn.Now.WallMs, cells.Id, task.Index, isCritical);
        else if (outcome.Failure is null || holds.TryPermit(cells, task.Index, DecisionKind.Timeout, (ulong)wait.DeadlineMs))
            controls.TrySettle(cells, task, status, outcome);
    }
}
