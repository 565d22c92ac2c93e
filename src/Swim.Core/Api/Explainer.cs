using System.Globalization;
using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>swim explain</c>, which reports why each task of a workflow isn't running. It consults the same cells, queues and limits as
/// this node's planner. If this node doesn't plan the workflow or isn't ready, the explanation says that the reason is unknown.
/// </summary>
internal sealed partial class Explainer(
    ReplicaCall call, CellStore store, MemoryRoom memory, Planner planner, Duties duties, JournalAgreement agreement)
{
    private const int NamedMax = 16;

    /// <summary>Explains the task that the command names, or all waiting tasks if it names none.</summary>
    public Reply Answer(ExplainCommand command)
    {
        if (store.Find(command.Id) is not { Run: { } run } cells || cells.Submission!.Namespace != command.Namespace)
        {
            if (store.Find(command.Id) is { IsAboveThisNode: true }) return NeededLevel.NotReadable;
            return duties.IsComplete(Buckets.BucketOf(command.Id.Place))
                ? new Refused(RefusalReason.NotFound, "NOT_FOUND", $"There is no workflow {command.Id} in this namespace. Check the ID and the namespace.")
                : new Refused(
                    RefusalReason.Unavailable, "NOT_READY", "The node that answered is still synchronizing its data. Try again.");
        }

        if (command.Task.Length == 0)
            return WithUndos(cells, WithSteps(cells, Answer(cells, cells, [.. run.Definition.Tasks.Where(task => IsWaiting(cells, task))])));
        if (MethodWords.FindStep(cells, command.Task) is { } step) return Answer(cells, cells, []) with { Tasks = [OfStep(cells, step)] };
        var search = new TaskSearch(cells, command.Task);
        return search.Only is { } found ? Answer(cells, found.Cells, [found.Task]) : search.Refusal();
    }

    private Explained Answer(WorkflowCells asked, WorkflowCells cells, List<TaskDefinition> tasks)
    {
        var first = tasks.Take(Explained.TasksMax).ToList();
        var ahead = planner.Waiting.Queue.AheadOf(first.Select(task => new TaskRef(cells.Id, task.Index)));
        var shown = first.ConvertAll(
            task => Explain(cells, cells.Run!, task, ahead.TryGetValue(new(cells.Id, task.Index), out var n) ? n : null));
        return new Explained(asked.Id, asked.Run!.Outcome, call.Self, PlannerOf(cells), shown, tasks.Count - shown.Count);
    }

    private Explained WithUndos(WorkflowCells cells, Explained answer)
    {
        if (cells.Run!.Effects is not { } book) return answer;
        var undos = book.Sagas.Where(book.IsDue).SelectMany(static saga => saga.Started).Select(cells.Relative).OfType<WorkflowCells>()
            .Where(static undo => undo.IsOpen).ToList();
        var shown = undos.Take(Math.Min(NamedMax, Explained.TasksMax - answer.Tasks.Count))
            .Select(undo => Answer(cells, undo, [undo.Definition!.Tasks[0]]).Tasks[0] with { Task = undo.PathOf(0) }).ToList();
        return answer with { Tasks = [.. answer.Tasks, .. shown], More = answer.More + undos.Count - shown.Count };
    }

    private static bool IsWaiting(WorkflowCells cells, TaskDefinition task) =>
        cells.Run![task.Index] is var state && state == TaskState.Running
            ? task.IsReplayed || cells.StatusOf(task.Index)!.IsControl
            : !state.IsTerminal();

    private static TaskExplanation Control(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.IsReplayed)
            return Of(task, TaskState.Running, WaitReason.Dependencies, BetweenDecisions(cells.Method!.Journal), status.Detail.StartedUnixMs);
        var (progress, since) = (FlowWords.ProgressOf(cells, task, status).Message, status.Detail.StartedUnixMs);
        return cells.FollowedBy(task.Index, status) is FollowedWait wait
            ? Of(task, TaskState.Running, WaitReason.Event, $"It {progress}.", since, wait.DeadlineMs) with
            {
                Event = cells.Home!.Budget.IsSpent ? "" : Events.NameOf(cells, task, status) ?? "",
            }
            : Of(task, TaskState.Running, WaitReason.Child, $"Runs a child: {progress}. More: swim explain {cells.ChildIdOf(task.Index)}",
                since);
    }

    private static string Skipped(WorkflowCells cells, RunState run, TaskDefinition task) =>
        run.Rules[task.Index] == Ending.Failed && run.FailedDependency(task) is { } failed
            ? $"Skipped: dependency {failed.Id} did not succeed."
            : $"Skipped. {FlowWords.WhySkipped(cells, task).Message}";

    private static string EndOf(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        cells.IsSnoozed(task.Index, status) ? "has put its work off"
        : status.Detail.Failure.Code is [_, ..] code ? $"failed ({code})"
        : "was interrupted";

    private NodeId PlannerOf(WorkflowCells cells) => call.Placement.PlannerOf(cells.Bucket, cells.Level);

    // Checks the reasons in the order in which they take effect. `ahead` is the number of tasks before this one in the ready queue, or null
    // if the task isn't queued.
    private TaskExplanation Explain(WorkflowCells cells, RunState run, TaskDefinition task, int? ahead)
    {
        var (current, status) = (run[task.Index], cells.StatusOf(task.Index));
        if (current == TaskState.Skipped) return Of(task, current, WaitReason.Ended, Skipped(cells, run, task));
        if (current.IsTerminal()) return Of(task, current, WaitReason.Ended, Ended(cells, task, status!), status!.Timestamp.PhysicalMs);
        if (InMethod(cells, task, current) is { } held) return held;
        if (current == TaskState.Running) return status!.IsControl ? Control(cells, task, status!) : Running(cells, task, status!);
        // A claimed task is queued again if its executor handed the attempt back.
        if (current == TaskState.Claimed && ahead is null) return Claimed(cells, task, status!);
        if (run.Stops(task)) return Of(task, current, WaitReason.Cancelling, "The workflow is being cancelled; this task will not run.");
        if (cells is { AwaitsParent: true, AwaitedParent: { } parent })
            return Of(task, current, WaitReason.Dependencies, FlowWords.OfParent(parent));
        if (current == TaskState.Pending && !run.IsReady(task)) return Dependencies(run, task);
        var hold = Holds.Of(cells, task);
        if (hold == HoldReason.KeyInUse && cells.Predecessor is { } earlier)
            return Of(task, current, WaitReason.Limit, $"Ready; waits for the end of workflow {earlier.Id}, which has the same key.");
        if (status is { State: TaskState.RetryWait, Attempt: 0, Detail.RetryAtUnixMs: var dueMs } && dueMs > call.Now.WallMs)
            return Of(task, current, WaitReason.Retry, $"'until' was false. The next round starts in {Time(dueMs - call.Now.WallMs)}.", 0,
                dueMs);
        if (current == TaskState.RetryWait && status!.Detail.RetryAtUnixMs > call.Now.WallMs)
        {
            var retryAtMs = status.Detail.RetryAtUnixMs;
            var text = $"Attempt {status.Attempt} {EndOf(cells, task, status)}. "
                + $"The next attempt starts in {Time(retryAtMs - call.Now.WallMs)}.";
            return Of(task, current, WaitReason.Retry, text, status.Timestamp.PhysicalMs, retryAtMs);
        }

        return Ready(cells, task, current, hold, ahead);
    }

    private TaskExplanation Running(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var text = $"Attempt {status.Attempt} is running on {Name(status.Detail.Executor)}.{Stolen(cells, task, status)}";
        return Of(task, TaskState.Running, WaitReason.Running, text, new HlcTimestamp(TokenOf(cells, task, status)).PhysicalMs);
    }

    private TaskExplanation Claimed(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        return planner.Majority.IsUndurable(attempt)
            ? Of(task, TaskState.Claimed, WaitReason.Disks, $"The voters agreed to attempt {status.Attempt}. It starts once most owners have stored the agreement.", status.Timestamp.PhysicalMs)
            : Of(task, TaskState.Claimed, WaitReason.Dispatched, $"Attempt {status.Attempt} was sent to {Name(status.Detail.Executor)}, "
                + $"which has not confirmed the start yet.{Stolen(cells, task, status)}", status.Timestamp.PhysicalMs);
    }

    private static TaskExplanation Dependencies(RunState run, TaskDefinition task)
    {
        if (FlowWords.WhyHeld(run, task) is { } why) return Of(task, TaskState.Pending, WaitReason.Dependencies, why);
        var open = task.DependsOn.Where(dependency => !run[dependency].IsTerminal()).ToList();
        var names = open.Take(NamedMax).Select(dependency => $"{run.Definition.Tasks[dependency].Id} ({EnumName.Of(run[dependency])})");
        return Of(task, TaskState.Pending, WaitReason.Dependencies, $"Waits for {string.Join(", ", names)}{(open.Count > NamedMax ? $" and {open.Count - NamedMax} more" : "")}.");
    }

    // According to the cells, the task could run. Apart from a pause, only its planner knows what blocks it.
    private TaskExplanation Ready(WorkflowCells cells, TaskDefinition task, TaskState current, HoldReason hold, int? ahead)
    {
        var since = call.Now.WallMs - (long)cells.WaitOf(task, call.Now).TotalMilliseconds;
        if (store.System.Pause.IsOn)
            return Of(task, current, WaitReason.Paused, "Ready, but the cluster is paused after a restore. 'swim cluster resume' continues it.");
        if (hold == HoldReason.WorkflowPaused)
            return Of(task, current, WaitReason.Paused, "Ready, but the workflow is paused. 'swim resume' continues it.");
        if (store.System.Pause.Pools.PauseOf(cells, task) is { Name: var paused })
            return Of(task, current, WaitReason.Paused, $"Ready, but '{paused}' is paused. 'swim pool resume {paused}' continues it.");
        if (PlannerOf(cells) is var other && other != call.Self)
            return Of(task, current, WaitReason.Planner, $"Ready. Its planner {Name(other)} did not answer, so it is unknown whether it waits for a slot or for votes.", since);
        if (call.IsDiskFull)
            return Of(task, current, WaitReason.NotReady, $"Ready. The disk of its planner {Name(call.Self)} is full. Free some space there.", since);
        if (!duties.IsComplete(cells.Bucket))
            return Of(task, current, WaitReason.NotReady, $"Ready. Its planner {Name(call.Self)} is still synchronizing with the other members, after a start or a lost connection.", since);
        hold = planner.Grants.WhyHeld(cells, task);
        if (hold == HoldReason.MethodBlocked)
            return Of(task, current, WaitReason.Limit, $"Ready, but its workflow method is blocked. See 'swim explain {cells.RootId}'.");
        if (hold == HoldReason.OwnerMemoryFull && memory.WhyWait(cells.Bucket) is { } full)
            return Of(task, current, WaitReason.Limit, $"Ready; waits for memory. {full}", since);
        if (planner.Claims.Large.IsFullFor(cells))
            return Of(task, current, WaitReason.Limit, "Ready; waits for memory, which running tasks with large values take.", since);
        if (planner.Majority.Find(cells.Id, task.Index) is { } claim)
            return Of(task, current, WaitReason.Majority, MajorityWords.Of(call, cells, claim), Math.Min(since, claim.SinceUnixMs));
        if (Missing(task) is { } missing) return Of(task, current, WaitReason.NoMember, missing, since);
        if (planner.Waiting.Breakers.WhyHeld(new TaskRef(cells.Id, task.Index)) is { } breaker)
            return Of(task, current, WaitReason.Breaker, $"Ready; waits for {breaker}", since);
        if (planner.Waiting.Gates.WhyHeld(new TaskRef(cells.Id, task.Index)) is { } limit)
            return Of(task, current, WaitReason.Limit, $"Ready; waits for {limit}", since);
        if (planner.Waiting.Queue.Tasks.Find(new TaskRef(cells.Id, task.Index)) is { } entry)
            return Of(task, current, WaitReason.Slot, InQueue(task, entry, ahead), since);
        return Of(task, current, WaitReason.Nothing, "Ready, and its planner knows no reason to wait. Ask again.", since);
    }

    private string? Missing(TaskDefinition task)
    {
        if (!task.Need.IsForWorker)
            return call.Placement.Executors.Any(node => call.Placement.MayRun(node, task.Need)) ? null : NoMember(task);
        var groups = planner.Waiting.Offers.Directory.GroupsOn(call.Placement.TakesTasks);
        return PoolWords.Missing(task.Need, groups) is { } missing ? $"Ready, but it cannot start. {missing}" : null;
    }

    private static string NoMember(TaskDefinition task) =>
        string.Join(" and ", ToolCatalog.CapabilitiesFor(task.Need)) is [_, ..] capability
        ? $"Ready, but no member can run {task.Tool}: none that is up and accepts tasks has the capability {capability}."
        : "Ready, but no member accepts tasks: all that are up are draining, suspect or without slots.";

    private string Ended(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var why = status.State == TaskState.Cancelled || status.Detail.Executor == NodeId.None ? $" {status.Detail.Failure.Message}" : "";
        return $"Ended on {Name(status.Detail.Executor)}.{Stolen(cells, task, status)}{why}";
    }

    private string Stolen(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        Steals.From(cells, task.Index, status.Generation, status.Attempt, status.Detail.Executor) is var home && home != NodeId.None
            ? $" {Name(status.Detail.Executor)} took it from its home {Name(home)}."
            : "";

    private string InQueue(TaskDefinition task, SlotQueue.Entry entry, int? ahead)
    {
        var (given, aged, wish) = (task.Scheduling.Priority, planner.Waiting.Queue.Tasks.Aged(entry), entry.Line.Key);
        var priority = aged != given ? $" Priority {EnumName.Lower(given)}, by now {EnumName.Lower(aged)}."
            : given != Priority.Normal ? $" Priority {EnumName.Lower(given)}." : "";
        var home = wish.Home is { } node ? $" Its home is {Name(node)}, locality {EnumName.Lower(wish.Locality)}." : "";
        return $"Ready; waits for a free slot on {WhoCanRun(wish)}. Tasks of this planner ahead of it: {ahead}."
            + priority + home + Tripped(wish) + Flapping();
    }

    private string WhoCanRun(SlotWish wish)
    {
        if (wish.Need.IsForWorker) return $"a worker of {wish.Need.Tool}";
        var all = planner.Waiting.Offers.For(wish).All;
        if (all.Length > NamedMax) return $"any of {all.Length} members";
        return string.Join(" or ", all.Select(static one => one.Offer.Source.Executor).Order().Select(Name));
    }

    private string Tripped(SlotWish wish) =>
        planner.Waiting.Offers.For(wish).All.Sum(static one => (long)(one.Offer.Group?.Tripped ?? 0)) is > 0 and var workers
            ? $" Workers whose circuit breaker is open or half-open: {workers}."
            : "";

    // Lists the members that could run tasks but get none, because they have repeatedly been declared dead.
    private string Flapping()
    {
        var names = call.Placement.Flapping.Where(call.Placement.CanRun).Take(NamedMax).Select(Name).ToList();
        return names.Count == 0 ? "" : $" {string.Join(", ", names)}: flapping, no new tasks until 5 minutes after it was last dead.";
    }

    private string Name(NodeId node) => node == NodeId.None ? "no node" : call.Placement.NameOf(node);

    private static ulong TokenOf(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        status.State == TaskState.Running ? ClaimedAttempt.Of(cells.Id, task.Index, status).Token : status.Timestamp.Value;

    private static string Time(long ms) => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, ms) / 1000.0:0.0} s");

    private static TaskExplanation Of(TaskDefinition task, TaskState current, WaitReason reason, string text, long since = 0, long until = 0) =>
        new(task.Id, current, reason, text, since, until);
}
