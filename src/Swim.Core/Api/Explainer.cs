using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>swim explain</c>, which reports why each task of a workflow isn't running. For a ready task, it describes the
/// <see cref="HoldReason"/> that this node's planner has. If this node doesn't plan the workflow or isn't ready, the explanation says that
/// the reason is unknown.
/// </summary>
internal sealed partial class Explainer(
    TurnContext turn, CellStore store, OwnerMemoryMonitor memory, IPlannerState planner, PlannerRole plannerRole,
    JournalAgreement agreement, HeldDecisionText heldText, AbandonedHandlerTable abandoned)
{
    private const int ListedMax = 16;

    /// <summary>Explains the task that the command names, or all waiting tasks if it names none.</summary>
    public Reply Serve(ExplainCommand command)
    {
        if (store.Find(command.Id) is not { Run: { } run } cells || cells.Submission!.Namespace != command.Namespace)
        {
            // `IsAboveThisNode` means that the workflow uses features that this node's version can't read.
            if (store.Find(command.Id) is { IsAboveThisNode: true }) return LevelRequirements.NotReadable;
            return plannerRole.HasCompleteReplica(Buckets.BucketOf(command.Id.Place))
                ? new Refused(RefusalReason.NotFound, "NOT_FOUND",
                    $"There is no workflow {command.Id} in this namespace. Check the ID and the namespace.")
                : new Refused(
                    RefusalReason.Unavailable, "NOT_READY", "The node that answered is still synchronizing its data. Try again.");
        }

        if (command.Task.Length == 0)
        {
            var tasks = ExplainTasks(cells, cells, WaitingOrHeldTasksOf(cells, run));
            return WithFailureHandler(cells, WithUndos(cells, WithSteps(cells, tasks)));
        }

        if (MethodRunText.FindStep(cells, command.Task) is { } step)
            return ExplainTasks(cells, cells, []) with { Tasks = [ExplainStep(cells, step)] };
        var search = new TaskSearch(cells, command.Task);
        return search.Match is { } found ? ExplainTasks(cells, found.Cells, [found.Task]) : search.ToRejection();
    }

    private Explained ExplainTasks(WorkflowCells requested, WorkflowCells cells, List<TaskDefinition> tasks)
    {
        var first = tasks.Take(Explained.TasksMax).ToList();
        var ahead = planner.Waiting.Queue.AheadOf(first.Select(task => new TaskRef(cells.Id, task.Index)));
        var shown = first.ConvertAll(
            task => ExplainTask(cells, cells.Run!, task, ahead.TryGetValue(new(cells.Id, task.Index), out var count) ? count : null));
        var overdue = abandoned.AttemptsOf(cells.Id);
        shown = [.. shown.Zip(first, (explanation, task) => WithOverdueHandler(WithBrokenLinks(explanation), overdue[task.Index]))];
        return new Explained(requested.Id, requested.Run!.Outcome, turn.Self, PlannerOf(cells), shown, tasks.Count - shown.Count);
    }

    private static TaskExplanation WithOverdueHandler(TaskExplanation task, IEnumerable<int> attempts) =>
        attempts.DefaultIfEmpty().Max() is > 0 and var attempt
            ? task with { Text = $"{task.Text} The handler of attempt {attempt} is still running after its timeout or cancellation." }
            : task;

    // These waits end with a message from another node, which a broken link may be holding up.
    private TaskExplanation WithBrokenLinks(TaskExplanation task) =>
        task.Reason is WaitReason.Slot or WaitReason.NoMember or WaitReason.Dispatched or WaitReason.Planner or WaitReason.NotReady
            or WaitReason.Majority or WaitReason.Disks or WaitReason.Nothing
        && LinkText.Describe(turn.Placement.Connectivity.BrokenLinks) is { } links
            ? task with { Text = $"{task.Text} {links}" }
            : task;

    private Explained WithUndos(WorkflowCells cells, Explained explanation)
    {
        if (cells.Run!.Effects is not { } effects) return explanation;
        var undos = effects.Sagas.Where(effects.IsDue).SelectMany(static saga => saga.StartedUndos).Select(cells.FindRelative)
            .OfType<WorkflowCells>()
            .Where(static undo => undo.IsOpen).ToList();
        var shown = undos.Take(Math.Min(ListedMax, Explained.TasksMax - explanation.Tasks.Count))
            .Select(undo => ExplainTasks(cells, undo, [undo.Definition!.Tasks[0]]).Tasks[0] with { Task = undo.PathOf(0) }).ToList();
        return explanation with { Tasks = [.. explanation.Tasks, .. shown], More = explanation.More + undos.Count - shown.Count };
    }

    // A running task counts as waiting if it runs a workflow method (`IsReplayed`), or is a control task, which waits or runs a child
    // workflow.
    private static bool IsWaiting(WorkflowCells cells, TaskDefinition task) =>
        cells.Run![task.Index] is var state && state == TaskState.Running
            ? task.IsReplayed || cells.StatusOf(task.Index)!.IsControl
            : !state.IsTerminal();

    private static TaskExplanation ExplainControlTask(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.IsReplayed)
            return NewExplanation(
                task, TaskState.Running, WaitReason.Dependencies, DescribeRun(cells.Method!.Journal), status.Detail.StartedUnixMs);
        var (progress, sinceMs) = (FlowText.ProgressOf(cells, task, status).Message, status.Detail.StartedUnixMs);
        return cells.TargetOf(task.Index, status) is WaitTarget wait
            ? NewExplanation(task, TaskState.Running, WaitReason.Event, $"It {progress}.", sinceMs, wait.DeadlineMs) with
            {
                Event = cells.OwningBucket!.Budget.IsExhausted ? "" : EventMatcher.NameOf(cells, task, status) ?? "",
            }
            : NewExplanation(task, TaskState.Running, WaitReason.Child,
                $"Runs a child: {progress}. More: swim explain {cells.ChildIdOf(task.Index)}", sinceMs);
    }

    private static string DescribeSkip(WorkflowCells cells, RunState run, TaskDefinition task) =>
        run.Rules[task.Index] == FlowOutcome.Failed && run.FailedDependency(task) is { } failed
            ? $"Skipped: dependency {failed.Id} did not succeed."
            : $"Skipped. {FlowText.SkipReasonOf(cells, task).Message}";

    private static string DescribeAttemptEnd(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        status.Detail.Failure.Code == LossPolicy.NotStarted ? "was handed back by its worker"
        : cells.IsSnoozed(task.Index, status) ? "has put its work off"
        : status.Detail.Failure.Code is [_, ..] code ? $"failed ({code})"
        : "was interrupted";

    private NodeId PlannerOf(WorkflowCells cells) => turn.Placement.PlannerOf(cells.Bucket);

    // Checks the reasons in the order in which they take effect. `ahead` is the number of tasks before this one in the ready queue, or null
    // if the task isn't queued.
    private TaskExplanation ExplainTask(WorkflowCells cells, RunState run, TaskDefinition task, int? ahead)
    {
        var (state, status) = (run[task.Index], cells.StatusOf(task.Index));
        if (state == TaskState.Skipped) return NewExplanation(task, state, WaitReason.Ended, DescribeSkip(cells, run, task));
        if (state.IsTerminal())
            return NewExplanation(task, state, WaitReason.Ended, DescribeFinished(cells, task, status!), status!.Timestamp.PhysicalMs);
        if ((ExplainHeld(cells, task, state) ?? ExplainInMethod(cells, task, state)) is { } explanation) return explanation;
        if (IsHeldInMinority(cells, task, status)) return NewExplanation(task, state, WaitReason.Majority, DescribeMinority());
        if (state == TaskState.Running)
            return status!.IsControl ? ExplainControlTask(cells, task, status!) : ExplainRunning(cells, task, status!);
        // A claimed task is in the queue again if its executor returned the attempt without starting it.
        if (state == TaskState.Claimed && ahead is null) return ExplainClaimed(cells, task, status!);
        if (run.MustStop(task))
            return NewExplanation(task, state, WaitReason.Cancelling, "The workflow is being cancelled; this task will not run.");
        if (cells is { AwaitsParent: true, AwaitedParent: { } parent })
            return NewExplanation(task, state, WaitReason.Dependencies, FlowText.DescribeParentWait(parent));
        if (state == TaskState.Pending && !run.IsReady(task)) return ExplainDependencies(run, task);
        var hold = planner.Admission.FindStoredReason(cells, task);
        if (hold == HoldReason.KeyInUse && cells.Predecessor is { } earlier)
            return NewExplanation(
                task, state, WaitReason.Limit, $"Ready; waits for the end of workflow {earlier.Id}, which has the same key.");
        if (status is { State: TaskState.RetryWait, Attempt: 0, Detail.RetryAtUnixMs: var dueMs } && dueMs > turn.Now.WallMs)
            return NewExplanation(task, state, WaitReason.Retry,
                $"'until' was false. The next round starts in {FormatSeconds(dueMs - turn.Now.WallMs)}.", 0, dueMs);
        if (state == TaskState.RetryWait && status!.Detail.RetryAtUnixMs > turn.Now.WallMs)
        {
            var retryAtMs = status.Detail.RetryAtUnixMs;
            var text = $"Attempt {status.Attempt} {DescribeAttemptEnd(cells, task, status)}. "
                + $"The next attempt starts in {FormatSeconds(retryAtMs - turn.Now.WallMs)}.";
            return NewExplanation(task, state, WaitReason.Retry, text, status.Timestamp.PhysicalMs, retryAtMs);
        }

        return ExplainReady(cells, task, state, hold, ahead);
    }

    // An attempt that has started continues, and a task that waits for its dependencies is explained by them.
    private bool IsHeldInMinority(WorkflowCells cells, TaskDefinition task, TaskStatus? status) => plannerRole.IsHeldInMinority(cells)
        && (status is { State: TaskState.Running } ? status.IsControl : cells.Run!.IsReady(task));

    private string DescribeMinority() => $"Waits for a majority. {turn.Minority!.Description}";

    private TaskExplanation ExplainRunning(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var text = $"Attempt {status.Attempt} is running on {NameOf(status.Detail.Executor)}.{DescribeSteal(cells, task, status)}";
        return NewExplanation(task, TaskState.Running, WaitReason.Running, text, new HlcTimestamp(TokenOf(cells, task, status)).PhysicalMs);
    }

    private TaskExplanation ExplainClaimed(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        return planner.Majority.IsAwaitingDurability(attempt)
            ? NewExplanation(
                task, TaskState.Claimed, WaitReason.Disks,
                $"The voters agreed to attempt {status.Attempt}. It starts once most owners have stored the agreement.",
                status.Timestamp.PhysicalMs)
            : NewExplanation(task, TaskState.Claimed, WaitReason.Dispatched,
                $"Attempt {status.Attempt} was sent to {NameOf(status.Detail.Executor)}, "
                + $"which has not confirmed the start yet.{DescribeSteal(cells, task, status)}", status.Timestamp.PhysicalMs);
    }

    private static TaskExplanation ExplainDependencies(RunState run, TaskDefinition task)
    {
        if (FlowText.BlockReasonOf(run, task) is { } reason)
            return NewExplanation(task, TaskState.Pending, WaitReason.Dependencies, reason);
        var open = task.DependsOn.Where(dependency => !run[dependency].IsTerminal()).ToList();
        var names = open.Take(ListedMax).Select(dependency => $"{run.Definition.Tasks[dependency].Id} ({EnumName.Of(run[dependency])})");
        return NewExplanation(task, TaskState.Pending, WaitReason.Dependencies,
            $"Waits for {string.Join(", ", names)}{(open.Count > ListedMax ? $" and {open.Count - ListedMax} more" : "")}.");
    }

    // According to the cells, the task could run. Apart from a pause, only its planner knows what blocks it.
    private TaskExplanation ExplainReady(WorkflowCells cells, TaskDefinition task, TaskState state, HoldReason hold, int? ahead)
    {
        var sinceMs = turn.Now.WallMs - (long)cells.QueueTimeOf(task, turn.Now).TotalMilliseconds;
        if (hold == HoldReason.ClusterPaused)
            return NewExplanation(
                task, state, WaitReason.Paused, "Ready, but the cluster is paused after a restore. 'swim cluster resume' continues it.");
        if (hold == HoldReason.WorkflowPaused)
            return NewExplanation(task, state, WaitReason.Paused, "Ready, but the workflow is paused. 'swim resume' continues it.");
        if (hold == HoldReason.PoolPaused && store.System.Pause.Pools.PauseOf(cells, task) is { Name: var paused })
            return NewExplanation(
                task, state, WaitReason.Paused, $"Ready, but '{paused}' is paused. 'swim pool resume {paused}' continues it.");
        if (PlannerOf(cells) is var other && other != turn.Self)
            return NewExplanation(task, state, WaitReason.Planner,
                $"Ready. Its planner {NameOf(other)} did not answer, so it is unknown whether it waits for a slot or for votes.", sinceMs);
        if (turn.Placement.IsDemoted && !plannerRole.Plans(cells.Id))
            return NewExplanation(task, state, WaitReason.Planner,
                $"{NameOf(turn.Self)} is cut off, and expects the other members to run this workflow. Ask one of them.", sinceMs);
        if (turn.IsDiskFull)
            return NewExplanation(task, state, WaitReason.NotReady,
                $"Ready. The disk of its planner {NameOf(turn.Self)} is full. Free some space there.", sinceMs);
        if (!plannerRole.HasCompleteReplica(cells.Bucket))
            return NewExplanation(task, state, WaitReason.NotReady,
                $"Ready. Its planner {NameOf(turn.Self)} is still synchronizing with the other members, after a start or a lost connection.",
                sinceMs);
        return ExplainParked(cells, task, state, sinceMs, ahead);
    }

    private TaskExplanation ExplainParked(WorkflowCells cells, TaskDefinition task, TaskState state, long sinceMs, int? ahead)
    {
        var (taskRef, waiting) = (new TaskRef(cells.Id, task.Index), planner.Waiting);
        return planner.Admission.FindReason(cells, task) switch
        {
            HoldReason.MethodBlocked => NewExplanation(
                task, state, WaitReason.Limit, $"Ready, but its workflow method is blocked. See 'swim explain {cells.RootId}'."),
            HoldReason.Minority => Because(WaitReason.Majority, DescribeMinority()),
            HoldReason.MethodCancelling => Because(WaitReason.Cancelling, "Ready, but its workflow method is being cancelled."),
            HoldReason.OwnerMemoryFull => Because(WaitReason.Limit, $"Ready; waits for memory. {memory.FindWaitReason(cells.Bucket)}"),
            HoldReason.LargePayloads => Because(WaitReason.Limit, "Ready; waits for memory, which running tasks with large values take."),
            HoldReason.Votes when planner.Majority.Find(cells.Id, task.Index) is { } claim => NewExplanation(
                task, state, WaitReason.Majority, MajorityText.DescribeWait(turn, cells, claim), Math.Min(sinceMs, claim.SinceUnixMs)),

            // If nothing can run the task, the user must know that first, because the waits below would never end.
            _ when DescribeMissingExecutor(task) is { } missing => Because(WaitReason.NoMember, missing),
            HoldReason.Breaker => Because(WaitReason.Breaker, $"Ready; waits for {waiting.Breakers.DescribeWait(taskRef)}"),
            HoldReason.Limit => Because(WaitReason.Limit, $"Ready; waits for {waiting.LimitGate.DescribeWait(taskRef)}"),
            HoldReason.Slot => Because(WaitReason.Slot, DescribeQueuePosition(task, waiting.Queue.Tasks.Find(taskRef)!, ahead)),
            HoldReason.RivalProposal when DescribeContestedClaim(cells, task) is { } contest => Because(WaitReason.Majority, contest),
            _ => Because(WaitReason.Nothing, "Ready, and its planner knows no reason to wait. Ask again."),
        };

        TaskExplanation Because(WaitReason reason, string text) => NewExplanation(task, state, reason, text, sinceMs);
    }

    private string? DescribeMissingExecutor(TaskDefinition task)
    {
        if (!task.Need.IsForWorker)
            return turn.Placement.Executors.Any(node => turn.Placement.MayRun(node, task.Need)) ? null : DescribeNoMember(task);
        var groups = planner.Waiting.Offers.Directory.GroupsOn(turn.Placement.TakesTasks);
        return PoolWords.Missing(task.Need, groups) is { } missing ? $"Ready, but it cannot start. {missing}" : null;
    }

    private static string DescribeNoMember(TaskDefinition task) =>
        string.Join(" and ", ToolCatalog.CapabilitiesFor(task.Need)) is [_, ..] capability
        ? $"Ready, but no member can run {task.Tool}: none that is up and accepts tasks has the capability {capability}."
        : "Ready, but no member accepts tasks: all that are up are draining, suspect or without slots.";

    private string DescribeFinished(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var reason = status.State == TaskState.Cancelled || status.Detail.Executor == NodeId.None
            ? $" {status.Detail.Failure.Message}"
            : "";
        return $"Ended on {NameOf(status.Detail.Executor)}.{DescribeSteal(cells, task, status)}{reason}";
    }

    private string DescribeSteal(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        StolenAttemptCell.FindHome(cells, task.Index, status.Generation, status.Attempt, status.Detail.Executor) is var home
            && home != NodeId.None
            ? $" {NameOf(status.Detail.Executor)} took it from its home {NameOf(home)}."
            : "";

    private string DescribeQueuePosition(TaskDefinition task, SlotQueue.Entry entry, int? ahead)
    {
        var (originalPriority, agedPriority, preference) =
            // `Line` is the part of the queue whose tasks all have the same slot preference, which is its key.
            (task.Scheduling.Priority, planner.Waiting.Queue.Tasks.AgedPriorityOf(entry), entry.Line.Key);
        var priority = agedPriority != originalPriority
            ? $" Priority {EnumName.Lower(originalPriority)}, by now {EnumName.Lower(agedPriority)}."
            : originalPriority != Priority.Normal ? $" Priority {EnumName.Lower(originalPriority)}." : "";
        var home = preference.Home is { } node ? $" Its home is {NameOf(node)}, locality {EnumName.Lower(preference.Locality)}." : "";
        return $"Ready; waits for a free slot on {DescribeCandidates(preference)}. Tasks of this planner ahead of it: {ahead}."
            + priority + home + DescribeOpenBreakers(preference) + DescribeFlapping();
    }

    private string DescribeCandidates(SlotPreference preference)
    {
        if (preference.Need.IsForWorker) return $"a worker of {preference.Need.Tool}";
        var all = planner.Waiting.Offers.RankingFor(preference).All;
        if (all.Length > ListedMax) return $"any of {all.Length} members";
        return string.Join(" or ", all.Select(static candidate => candidate.Offer.Source.Executor).Order().Select(NameOf));
    }

    private string DescribeOpenBreakers(SlotPreference preference) =>
        planner.Waiting.Offers.RankingFor(preference).All.Sum(static candidate => (long)(candidate.Offer.Group?.Tripped ?? 0)) is > 0
            and var workers
            ? $" Workers whose circuit breaker is open or half-open: {workers}."
            : "";

    // Lists the members that could run tasks but get none, because they have repeatedly been declared dead.
    private string DescribeFlapping()
    {
        var names = turn.Placement.Flapping.Where(turn.Placement.CanRun).Take(ListedMax).Select(NameOf).ToList();
        return names.Count == 0 ? "" : $" {string.Join(", ", names)}: flapping, no new tasks until 5 minutes after it was last dead.";
    }

    private string NameOf(NodeId node) => node == NodeId.None ? "no node" : turn.Placement.NameOf(node);

    private static ulong TokenOf(WorkflowCells cells, TaskDefinition task, TaskStatus status) =>
        status.State == TaskState.Running ? ClaimedAttempt.Of(cells.Id, task.Index, status).Token : status.Timestamp.Value;

    private static string FormatSeconds(long ms) => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, ms) / 1000.0:0.0} s");

    private static TaskExplanation NewExplanation(
        TaskDefinition task, TaskState state, WaitReason reason, string text, long sinceMs = 0, long untilMs = 0) =>
        new(task.Id, state, reason, text, sinceMs, untilMs);
}
