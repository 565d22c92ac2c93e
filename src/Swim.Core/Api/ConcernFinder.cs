using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Finds the reasons why a workflow needs attention, which are its <see cref="Concerns"/>. Examples are a failure, a pending approval and a
/// task without a worker. Lists and overviews use one instance for all workflows in a request, so that it can cache which tasks have a
/// worker. Any owner can find the concerns, but only a run's planner notices that reachable owners don't confirm its journal, or
/// that a decision waits for a quorum check.
/// </summary>
internal sealed class ConcernFinder(TurnContext turn, SlotOfferTable offers, JournalAgreement agreement, HeldWorkMonitor heldWork)
{
    private const long StuckAfterMs = 5 * TimeSpan.MillisecondsPerMinute;
    private const int BlockBytesMax = 512;

    private readonly Dictionary<TaskNeed, bool> _isServedByNeed = [];

    // The open workflows in the tree that was examined last, and the first blocked workflow method among them.
    private readonly List<OpenWork> _treeWork = [];
    private WorkflowCells? _blocked;

    // Reading a workflow's voters decodes its submission, which is unnecessary unless a member has left.
    private bool? _hasAnyMemberLeft;

    /// <summary>
    /// Is called for each group of ready tasks, unless their workflow is paused or waits for its job key. The arguments are the tool and
    /// capabilities that the tasks need, their number, and whether any worker or node can run them.
    /// </summary>
    public Action<TaskNeed, int, bool>? OnWaiting { get; init; }

    /// <summary>The total number of tasks in the open workflows that were examined.</summary>
    public long TasksSeen { get; private set; }

    /// <summary>Returns the concerns that follow from a workflow's state alone.</summary>
    public static Concerns OfState(WorkflowState state) =>
        state is WorkflowState.Failed or WorkflowState.Partial ? Concerns.Failed : Concerns.None;

    /// <summary>
    /// Returns the concerns of a workflow and its open descendants. It also fills <c>_treeWork</c> and <c>_blocked</c>, which
    /// <c>DetailsOf</c> reads.
    /// </summary>
    public Concerns Of(WorkflowCells cells, RunSummary run)
    {
        var concerns = OfState(run.Outcome) | (run.Facts?.Rollback?.Failed > 0 ? Concerns.RollbackFailed : Concerns.None);
        _treeWork.Clear();
        _blocked = run.IsHaltedByFork ? cells : null;
        var awaitsQuorum = heldWork.IsStuck(cells.Id) ? Concerns.Stuck : Concerns.None;
        if (run.Outcome.IsTerminal()) return concerns | awaitsQuorum | (_blocked is null ? Concerns.None : Concerns.Blocked);
        AddToTree(cells);
        if (run.Facts?.Rollback is not null) AddUndos(cells);
        if (cells is { AwaitsParent: true, AwaitedParent.State: ParentState.Failed }) concerns |= Concerns.Stuck;
        if (_blocked is not null) concerns |= Concerns.Blocked;
        if (cells.Method is not null && agreement.FindStallReason(cells) is not null) concerns |= Concerns.Stuck;
        var isHeld = HoldReasons.Of(cells) != HoldReason.None;
        if (!isHeld && IsStranded(cells)) awaitsQuorum = Concerns.Stuck;
        foreach (var work in _treeWork)
        {
            if (work.AwaitsApproval) concerns |= Concerns.Approval;
            if (!isHeld) concerns |= OfReadyTasks(work);
        }

        // `Stuck` is dropped if there is a more specific reason. A missing quorum is a separate problem, which that reason doesn't explain.
        return awaitsQuorum | ((concerns & (Concerns.Unserved | Concerns.Blocked)) == 0 ? concerns : concerns & ~Concerns.Stuck);
    }

    public RunDetails DetailsOf(WorkflowCells cells, RunSummary run)
    {
        var concerns = Of(cells, run);
        var waits = _treeWork.SelectMany(static work => work.Waits)
            .OrderByDescending(static wait => wait.NeedsApproval).Take(RunDetails.WaitsMax);
        var (failure, retry) = (RunMasks.Hide(cells, DerivedRun.Of(cells).Failure), TreeActivity.Of(cells, turn.Now.WallMs).Retry);
        return new RunDetails(concerns, failure, [.. waits], _treeWork.Sum(static work => work.WaitCount), run.HasUndos)
        {
            Added = run.Added,
            Block = DescribeBlock(cells),
            Retry = retry is null ? null : retry with { Failure = RunMasks.Hide(cells, retry.Failure) },
        };
    }

    private bool IsStranded(WorkflowCells cells) =>
        (_hasAnyMemberLeft ??= turn.Placement.LeftMembers.Any()) && StrandedWorkflows.IsStranded(cells, turn.Placement);

    private RunFailure? DescribeBlock(WorkflowCells listed)
    {
        if (_blocked?.Method is not { BlockReason: { } block, Task: var task }) return null;
        var path = _blocked == listed ? "" : _blocked.PathOf(task.Index);
        return new RunFailure(path, task.Tool, block.Code, CellPayloads.Clip(block.Message, BlockBytesMax));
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

    private Concerns OfReadyTasks(OpenWork work)
    {
        if (work.IsAllScheduled(turn.Now.WallMs)) return Concerns.None;
        var concerns = work.KeepsFailing ? Concerns.Stuck : Concerns.None;
        if (work.Ready is null) return concerns;
        foreach (var (need, count) in work.Ready)
        {
            if (!_isServedByNeed.TryGetValue(need, out var isServed)) _isServedByNeed[need] = isServed = IsServed(need);
            if (!isServed) concerns |= Concerns.Unserved;
            OnWaiting?.Invoke(need, count, isServed);
        }

        return turn.Now.WallMs - work.IdleSinceMs >= StuckAfterMs ? concerns | Concerns.Stuck : concerns;
    }

    private bool IsServed(TaskNeed need) => need.IsForWorker
        ? offers.Directory.GroupsOn(turn.Placement.TakesTasks).Any(group => group.Slots > 0 && group.Meets(need))
        : turn.Placement.Executors.Any(node => turn.Placement.MayRun(node, need));
}
