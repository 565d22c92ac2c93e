using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// Counts the tasks of this planner's workflows that haven't started, whether or not they are ready, and rejects submissions while there
/// are too many. It also scans for workflows that this node no longer plans, so that their tasks can be removed from the planner's queues.
/// </summary>
internal sealed class Backlog(ReplicaCall call, CellStore store)
{
    private const double ComeBackSecondsMax = 30;
    private const int LooksPerPlan = 8;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // The delay between two scans grows with their length, so that they take a fixed share of the time.
    private static readonly TimeSpan PausePerWorkflow = TimeSpan.FromMicroseconds(100);

    private readonly PagedSet<Counted> _counts = new();
    private WorkflowId? _next;
    private long _passTicks;
    private bool _hasStepped;
    private (long SinceTicks, long Started, double PerSecond) _rate;
    private object? _placement;

    public long Count { get; private set; }

    public NamespaceShares Shares { get; } = new(call, store);

    /// <summary>The rejection for a new submission, or null while the backlog is below its limit.</summary>
    public Refused? Refusal => Count < call.Settings.BacklogMax ? null : new Refused(RefusalReason.ResourceExhausted, "QUEUE_FULL",
        $"{Count} tasks wait on {call.Placement.NameOf(call.Self)}; its limit is {call.Settings.BacklogMax} (--max-queued). "
        + $"Try again in {ComeBack.TotalSeconds} s, or add slots or workers.")
    { RetryAfter = ComeBack };

    // The time until the backlog is below its limit, at the recent start rate. The rate is assumed to be at least one task per second.
    private TimeSpan ComeBack => TimeSpan.FromSeconds(
        Math.Min(ComeBackSecondsMax, Math.Ceiling((Count - call.Settings.BacklogMax + 1) / Math.Max(1, _rate.PerSecond))));

    /// <summary>True while a scan for workflows that this node no longer plans is in progress.</summary>
    public bool IsBehind => _next is not null;

    /// <summary>Returns true for an open workflow that this node has planned.</summary>
    public bool Has(WorkflowId workflow) => _counts.Find(new Counted(workflow)) is not null;

    public void EndTurn() => _hasStepped = false;

    /// <summary>Updates the counts after a workflow was planned.</summary>
    public void Follow(WorkflowCells cells, RunState run)
    {
        var (count, hasEnded) = (cells.AwaitsParent ? 0 : CountOf(run), run.Outcome.IsTerminal());
        var known = _counts.Find(new Counted(cells.Id));
        var before = known.GetValueOrDefault();
        var isNew = known is null && cells.Lineage is null;
        var (more, workflows) = (count - before.Tasks, hasEnded || cells.Lineage is not null ? 0 : 1);
        Count += more;
        if (Assertions.Enabled) Assertions.Check(Count >= 0, "the backlog never becomes negative");
        _rate.Started += Math.Max(0, -more);
        Shares.Add(cells.Submission!.Namespace, workflows - before.Workflows, more, isNew ? cells.Id : null);
        var counted = new Counted(cells.Id, cells.Submission.Namespace, workflows, count, run.Definition.Tasks.Count);
        if (hasEnded) _counts.Remove(counted);
        else if (counted != known) _counts.Put(counted);
    }

    /// <summary>
    /// Removes workflows that this node no longer plans and returns their tasks, or returns null if no scan step is due. A scan starts
    /// periodically and after a change of members, and takes one step per turn.
    /// </summary>
    public IEnumerable<TaskRef>? TakeGone()
    {
        var passed = call.Now.Since(_rate.SinceTicks);
        if (passed >= Period) _rate = (call.Now.Ticks, 0, _rate.Started / passed.TotalSeconds);
        if (_next is null && (call.Now.Ticks >= _passTicks || !ReferenceEquals(_placement, call.Placement))) BeginPass();
        if (_next is not { } first || _hasStepped || (first != default && !call.IsTimerTurn)) return null;

        var length = call.Settings.StepWorkflows * LooksPerPlan;
        var step = _counts.From(new Counted(first)).Take(length).ToList();
        _next = step.Count == length ? step[^1].Id : null;
        _hasStepped = IsBehind;
        var gone = step.FindAll(counted => IsGone(counted.Id));
        gone.ForEach(Drop);
        return gone.SelectMany(TasksOf);
    }

    /// <summary>Removes one workflow, and returns its tasks.</summary>
    public IEnumerable<TaskRef> Take(WorkflowId workflow)
    {
        if (_counts.Find(new Counted(workflow)) is not { } gone) return [];
        Drop(gone);
        return TasksOf(gone);
    }

    private static IEnumerable<TaskRef> TasksOf(Counted counted) =>
        Enumerable.Range(0, counted.AllTasks).Select(task => new TaskRef(counted.Id, task));

    // A job that isn't due yet puts no load on the workers, so it doesn't count.
    private static int CountOf(RunState run) => run.Definition.IsDelayed && !run[Jobs.Wait].IsTerminal()
        ? 0
        : run.CountOf(TaskState.Pending) + run.CountOf(TaskState.RetryWait);

    private void BeginPass()
    {
        _placement = call.Placement;
        _next = default(WorkflowId);
        _passTicks = call.Now.After(new TimeSpan(Math.Max(Period.Ticks, _counts.Count * PausePerWorkflow.Ticks)));
    }

    private void Drop(Counted gone)
    {
        _counts.Remove(gone);
        if (store.Find(gone.Id) is { } cells) DerivedRun.Of(cells).TouchAll();
        Count -= gone.Tasks;
        Shares.Add(gone.Namespace, -gone.Workflows, -gone.Tasks);
    }

    // A workflow may have finished while this node wasn't ready to plan. The child of a deleted workflow stays in the store until it is
    // garbage-collected.
    private bool IsGone(WorkflowId id) => store.Find(id) is not { IsOpen: true, Root: not null } cells || !call.Plans(cells);

    private readonly record struct Counted(WorkflowId Id, string Namespace = "", int Workflows = 0, int Tasks = 0, int AllTasks = 0)
        : IComparable<Counted>
    {
        public int CompareTo(Counted other) => Id.CompareTo(other.Id);
    }
}
