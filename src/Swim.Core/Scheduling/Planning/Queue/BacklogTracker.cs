using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Counts the tasks of this planner's workflows that haven't started, whether or not they are ready, and rejects submissions while there
/// are too many. It also scans for workflows that this node no longer plans, so that their tasks can be removed from the planner's queues.
/// </summary>
internal sealed class BacklogTracker(TurnContext turn, CellStore store)
{
    private const double RetryAfterSecondsMax = 30;

    // Checking this many workflows in a scan takes the place of planning one.
    private const int ChecksPerPlan = 8;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // The delay between two scans grows with their length, so that they take a fixed share of the time.
    private static readonly TimeSpan PausePerWorkflow = TimeSpan.FromMicroseconds(100);

    private readonly PagedSet<WorkflowCounts> _counts = new();

    // The workflow at which the scan continues, or null if no scan is in progress.
    private WorkflowId? _scanResumeAt;
    private long _nextScanTicks;

    // True if an unfinished scan has already taken its step in this turn.
    private bool _hasStepped;

    // The tasks that have left the backlog in the current period, and the rate in the previous period.
    private (long SinceTicks, long Started, double PerSecond) _startRate;
    private object? _placement;

    /// <summary>The number of tasks that are pending or waiting for a retry.</summary>
    public long Count { get; private set; }

    public NamespaceUsageReporter NamespaceUsage { get; } = new(turn, store);

    /// <summary>The rejection for a new submission, or null while the backlog is below its limit.</summary>
    public Refused? Rejection => Count < turn.Settings.BacklogMax ? null : new Refused(RefusalReason.ResourceExhausted, "QUEUE_FULL",
        $"{Count} tasks wait on {turn.Placement.NameOf(turn.Self)}; its limit is {turn.Settings.BacklogMax} (--max-queued). "
        + $"Try again in {RetryAfter.TotalSeconds} s, or add slots or workers.")
    { RetryAfter = RetryAfter };

    // The time until the backlog is below its limit, at the recent start rate. The rate is assumed to be at least one task per second.
    private TimeSpan RetryAfter => TimeSpan.FromSeconds(
        Math.Min(RetryAfterSecondsMax, Math.Ceiling((Count - turn.Settings.BacklogMax + 1) / Math.Max(1, _startRate.PerSecond))));

    /// <summary>True while a scan for workflows that this node no longer plans is in progress.</summary>
    public bool IsBehind => _scanResumeAt is not null;

    /// <summary>Returns the number of tasks that one workflow adds to <see cref="Count"/>.</summary>
    public int CountOf(WorkflowId workflow) => _counts.Find(new WorkflowCounts(workflow))?.Tasks ?? 0;

    /// <summary>Returns true for an open workflow that this node has planned.</summary>
    public bool Has(WorkflowId workflow) => _counts.Find(new WorkflowCounts(workflow)) is not null;

    public void EndTurn() => _hasStepped = false;

    /// <summary>Updates the counts after a workflow was planned.</summary>
    public void Update(WorkflowCells cells, RunState run)
    {
        var (count, hasFinished) = (cells.AwaitsParent ? 0 : CountOf(run), run.Outcome.IsTerminal());
        var known = _counts.Find(new WorkflowCounts(cells.Id));
        var before = known.GetValueOrDefault();
        var isNew = known is null && cells.Lineage is null;
        var (addedTasks, workflows) = (count - before.Tasks, hasFinished || cells.Lineage is not null ? 0 : 1);
        Count += addedTasks;
        if (Assertions.Enabled) Assertions.Check(Count >= 0, "the backlog never becomes negative");
        _startRate.Started += Math.Max(0, -addedTasks);
        NamespaceUsage.Add(cells.Submission!.Namespace, workflows - before.Workflows, addedTasks, isNew ? cells.Id : null);
        var counts = new WorkflowCounts(cells.Id, cells.Submission.Namespace, workflows, count, run.Definition.Tasks.Count);
        if (hasFinished) _counts.Remove(counts);
        else if (counts != known) _counts.Put(counts);
    }

    /// <summary>
    /// Removes workflows that this node no longer plans and returns their tasks, or returns null if no scan step is due. A scan starts
    /// periodically and after a change of members, and takes one step per turn.
    /// </summary>
    public IEnumerable<TaskRef>? TakeDepartedTasks()
    {
        var elapsed = turn.Now.Since(_startRate.SinceTicks);
        if (elapsed >= Period) _startRate = (turn.Now.Ticks, 0, _startRate.Started / elapsed.TotalSeconds);
        if (_scanResumeAt is null && (turn.Now.Ticks >= _nextScanTicks || !ReferenceEquals(_placement, turn.Placement))) BeginScan();
        if (_scanResumeAt is not { } first || _hasStepped || (first != default && !turn.IsTimerTurn)) return null;

        var length = turn.Settings.WorkflowsPerStep * ChecksPerPlan;
        var step = _counts.From(new WorkflowCounts(first)).Take(length).ToList();
        _scanResumeAt = step.Count == length ? step[^1].Id : null;
        _hasStepped = IsBehind;
        var departed = step.FindAll(counts => HasDeparted(counts.Id));
        departed.ForEach(Drop);
        return departed.SelectMany(TasksOf);
    }

    /// <summary>Removes one workflow, and returns its tasks.</summary>
    public IEnumerable<TaskRef> RemoveWorkflow(WorkflowId workflow)
    {
        if (_counts.Find(new WorkflowCounts(workflow)) is not { } departed) return [];
        Drop(departed);
        return TasksOf(departed);
    }

    private static IEnumerable<TaskRef> TasksOf(WorkflowCounts counts) =>
        Enumerable.Range(0, counts.AllTasks).Select(task => new TaskRef(counts.Id, task));

    // A job that isn't due yet puts no load on the workers, so it doesn't count.
    private static int CountOf(RunState run) => run.Definition.IsDelayed && !run[JobConventions.WaitIndex].IsTerminal()
        ? 0
        : run.CountOf(TaskState.Pending) + run.CountOf(TaskState.RetryWait);

    private void BeginScan()
    {
        _placement = turn.Placement;
        _scanResumeAt = default(WorkflowId);
        _nextScanTicks = turn.Now.After(new TimeSpan(Math.Max(Period.Ticks, _counts.Count * PausePerWorkflow.Ticks)));
    }

    private void Drop(WorkflowCounts departed)
    {
        _counts.Remove(departed);
        if (store.Find(departed.Id) is { } cells) DerivedRun.Of(cells).TouchAll();
        Count -= departed.Tasks;
        NamespaceUsage.Add(departed.Namespace, -departed.Workflows, -departed.Tasks);
    }

    // A workflow may have finished while this node wasn't ready to plan. The child of a deleted workflow stays in the store until it is
    // garbage-collected.
    private bool HasDeparted(WorkflowId id) => store.Find(id) is not { IsOpen: true, Root: not null } cells || !turn.Plans(cells);

    /// <summary>
    /// What one workflow adds to the totals. <c>Workflows</c> is 1 for an open top-level workflow and otherwise 0, <c>Tasks</c> is its
    /// backlog, and <c>AllTasks</c> is the number of tasks in its definition.
    /// </summary>
    private readonly record struct WorkflowCounts(WorkflowId Id, string Namespace = "", int Workflows = 0, int Tasks = 0, int AllTasks = 0)
        : IComparable<WorkflowCounts>
    {
        public int CompareTo(WorkflowCounts other) => Id.CompareTo(other.Id);
    }
}
