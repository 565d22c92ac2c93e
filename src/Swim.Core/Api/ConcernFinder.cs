using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>Why a workflow is <see cref="Concerns.Stuck"/>. If several reasons apply, the last one in this list counts.</summary>
internal enum StuckReason
{
    None,

    /// <summary>A task is ready, and nothing has changed for five minutes.</summary>
    NoProgress,

    /// <summary>A task is still being retried after three attempts.</summary>
    KeepsFailing,

    /// <summary>The workflow is a continuation of one that has failed.</summary>
    ParentFailed,

    /// <summary>The workflow waits for a majority of its owners or voters.</summary>
    NoQuorum,
}

/// <summary>The tasks of one workflow that need the same kind of executor, and are ready or wait for their next attempt.</summary>
/// <param name="Need">The tool and capabilities that the tasks need.</param>
/// <param name="Count">The number of tasks.</param>
/// <param name="IsServed">True if any worker or node can run them.</param>
/// <param name="DueMs">The time since which the workflow could have made progress, in Unix milliseconds. It may be in the future.</param>
internal readonly record struct WaitingTasks(TaskNeed Need, int Count, bool IsServed, long DueMs);

/// <summary>
/// Finds the reasons why a workflow needs attention, which are its <see cref="Concerns"/>. Examples are a failure, a pending approval and a
/// task without a worker. Lists, overviews and metrics use one instance for all workflows in a scan, so that it can cache which tasks have
/// a worker. Any owner can find the concerns, but only a run's planner notices that reachable owners don't confirm its journal, or
/// that a decision waits for a quorum check.
/// </summary>
internal sealed class ConcernFinder(TurnContext turn, SlotOfferTable offers, JournalAgreement agreement, HeldWorkMonitor heldWork)
{
    /// <summary>How long a ready task can wait before its workflow counts as stuck.</summary>
    public const long StuckAfterMs = 5 * TimeSpan.MillisecondsPerMinute;

    private const int BlockBytesMax = 512;

    private readonly Dictionary<TaskNeed, bool> _isServedByNeed = [];

    // The open workflows in the tree that was examined last, and the first blocked workflow method among them.
    private readonly List<OpenWork> _treeWork = [];
    private WorkflowCells? _blocked;

    // Reading a workflow's voters decodes its submission, which is unnecessary unless a member has left.
    private bool? _hasAnyMemberLeft;

    /// <summary>Is called for each group of ready tasks, unless their workflow is paused or waits for its job key.</summary>
    public Action<WaitingTasks>? OnWaiting { get; init; }

    /// <summary>The total number of tasks in the open workflows that were examined.</summary>
    public long TasksSeen { get; private set; }

    /// <summary>True if a member had left the cluster when this was first asked. Only then can a workflow be stranded.</summary>
    public bool HasAnyMemberLeft => _hasAnyMemberLeft ??= turn.Placement.LeftMembers.Any();

    /// <summary>Returns the concerns that follow from a workflow's summary alone, which are all that an archived one can have.</summary>
    public static Concerns OfState(WorkflowState state, RunFacts? facts) =>
        (state is WorkflowState.Failed or WorkflowState.Partial ? Concerns.Failed : Concerns.None)
        | (facts?.Rollback?.Failed > 0 ? Concerns.RollbackFailed : Concerns.None);

    /// <summary>Returns the awaited events that a list shows for a tree of workflows. Approvals come first.</summary>
    public static AwaitedEvent[] FirstWaitsOf(IEnumerable<OpenWork> tree) =>
        [.. tree.SelectMany(static work => work.Waits).OrderByDescending(static wait => wait.NeedsApproval).Take(RunDetails.WaitsMax)];

    /// <summary>Returns true if any worker or node can run the task.</summary>
    public static bool IsServed(TaskNeed need, PlacementView placement, PoolDirectory workers) => need.IsForWorker
        ? workers.GroupsOn(placement.TakesTasks).Any(group => group.Slots > 0 && group.Meets(need))
        : placement.Executors.Any(node => placement.MayRun(node, need));

    public Concerns Of(WorkflowCells cells, RunSummary run) => Of(cells, run, out _);

    /// <summary>
    /// Returns the concerns of a workflow and its open descendants. It also fills <c>_treeWork</c> and <c>_blocked</c>, which
    /// <c>DetailsOf</c> reads.
    /// </summary>
    public Concerns Of(WorkflowCells cells, RunSummary run, out StuckReason stuck)
    {
        var concerns = OfState(run.Outcome, run.Facts);
        _treeWork.Clear();
        _blocked = run.IsHaltedByFork ? cells : null;
        stuck = StuckReason.None;
        var isOpen = !run.Outcome.IsTerminal();
        if (isOpen) concerns |= OfOpenTree(cells, run, ref stuck);
        if (_blocked is not null) concerns |= Concerns.Blocked;

        // `Stuck` is dropped if there is a more specific concern. A missing quorum is a separate problem, which that doesn't explain.
        if ((concerns & (Concerns.Unserved | Concerns.Blocked)) != 0) stuck = StuckReason.None;
        if (heldWork.IsStuck(cells.Id) || (isOpen && IsStranded(cells))) stuck = StuckReason.NoQuorum;
        return stuck == StuckReason.None ? concerns : concerns | Concerns.Stuck;
    }

    public RunDetails DetailsOf(WorkflowCells cells, RunSummary run)
    {
        var concerns = Of(cells, run);
        var (failure, retry) = (RunMasks.Hide(cells, DerivedRun.Of(cells).Failure), TreeActivity.Of(cells, turn.Now.WallMs).Retry);
        return new RunDetails(concerns, failure, FirstWaitsOf(_treeWork), _treeWork.Sum(static work => work.WaitCount), run.HasUndos)
        {
            Added = run.Added,
            Block = DescribeBlock(cells),
            Retry = retry is null ? null : retry with { Failure = RunMasks.Hide(cells, retry.Failure) },
        };
    }

    private static StuckReason Max(StuckReason one, StuckReason other) => one > other ? one : other;

    private Concerns OfOpenTree(WorkflowCells cells, RunSummary run, ref StuckReason stuck)
    {
        AddToTree(cells);
        if (run.Facts?.Rollback is not null) AddUndos(cells);
        if (cells is { AwaitsParent: true, AwaitedParent.State: ParentState.Failed }) stuck = StuckReason.ParentFailed;
        if (cells.Method is not null && agreement.FindStallReason(cells) is not null) stuck = StuckReason.NoQuorum;
        var (concerns, isHeld) = (Concerns.None, HoldReasons.Of(cells) != HoldReason.None);

        // A continuation isn't due while it waits for its parent.
        var releasedMs = cells.MayHave(CellKind.Released) ? cells.Find(CellKind.Released, default)?.Timestamp.PhysicalMs ?? 0 : 0;
        foreach (var work in _treeWork)
        {
            if (work.AwaitsApproval) concerns |= Concerns.Approval;
            if (!isHeld) concerns |= OfReadyTasks(work, Math.Max(work.IdleSinceMs, releasedMs), ref stuck);
        }

        return concerns;
    }

    private bool IsStranded(WorkflowCells cells) => HasAnyMemberLeft
        && HoldReasons.Of(cells) == HoldReason.None && StrandedWorkflows.IsStranded(cells, turn.Placement);

    private RunFailure? DescribeBlock(WorkflowCells listed)
    {
        if (_blocked?.Method is not { BlockReason: { } block, Task: var task }) return null;
        var path = _blocked == listed ? "" : _blocked.PathOf(task.Index);
        return RunMasks.Hide(_blocked, new RunFailure(path, task.Tool, block.Code, CellPayloads.Clip(block.Message, BlockBytesMax)));
    }

    private void AddToTree(WorkflowCells? cells)
    {
        if (cells is null || DerivedRun.Of(cells).Work is not { } work) return;
        _treeWork.Add(work);
        if (_blocked is null && cells.Method?.BlockReason is not null) _blocked = cells;
        TasksSeen += work.Tasks;
        for (var at = 0; at < work.Children.Count; at++) AddToTree(cells.Child(work.Children[at]));
    }

    private void AddUndos(WorkflowCells cells)
    {
        if (cells.Run!.Effects is not { } effects) return;
        foreach (var undo in effects.Sagas.Where(effects.IsDue).SelectMany(static saga => saga.StartedUndos))
            AddToTree(cells.FindUndo(undo));
    }

    private Concerns OfReadyTasks(OpenWork work, long dueMs, ref StuckReason stuck)
    {
        var concerns = Concerns.None;
        if (work.IsAllScheduled(turn.Now.WallMs)) return concerns;
        if (work.KeepsFailing) stuck = Max(stuck, StuckReason.KeepsFailing);
        if (work.Ready is null) return concerns;
        foreach (var (need, count) in work.Ready)
        {
            if (!_isServedByNeed.TryGetValue(need, out var isServed)) _isServedByNeed[need] = isServed = IsServed(need);
            if (!isServed) concerns |= Concerns.Unserved;
            OnWaiting?.Invoke(new WaitingTasks(need, count, isServed, dueMs));
        }

        if (turn.Now.WallMs - dueMs >= StuckAfterMs) stuck = Max(stuck, StuckReason.NoProgress);
        return concerns;
    }

    private bool IsServed(TaskNeed need) => IsServed(need, turn.Placement, offers.Directory);
}
