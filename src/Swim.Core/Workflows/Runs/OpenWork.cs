using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Summarizes what one open workflow is waiting for: children, events, and tasks that are ready to run. <c>ConcernFinder</c> uses it to
/// flag workflows that need attention in lists and overviews. It depends only on the cells and not on the time, so it can be cached until a
/// cell changes.
/// </summary>
internal sealed class OpenWork
{
    private const int StuckAttemptCount = 3;

    // Most open workflows are only waiting for a delay, so they share this instance.
    private static readonly OpenWork Nothing = new();

    private List<WorkflowId>? _children;
    private List<AwaitedEvent>? _waits;
    private Dictionary<TaskNeed, int>? _ready;
    private int _approvalCount;

    // True if a task in `Ready` is queued or retrying, as opposed to scheduled for later.
    private bool _hasUnscheduled;

    // The time of the latest status change, and the earliest time at which a task in `Ready` is due, in Unix milliseconds.
    private long _lastChangeMs;
    private long _dueMs = long.MaxValue;

    /// <summary>The child workflows that the workflow is currently waiting for.</summary>
    public IReadOnlyList<WorkflowId> Children => _children ?? (IReadOnlyList<WorkflowId>)[];

    /// <summary>The awaited events: the first <see cref="RunDetails.WaitsMax"/> approvals, and up to as many other waits.</summary>
    public IReadOnlyList<AwaitedEvent> Waits => _waits ?? (IReadOnlyList<AwaitedEvent>)[];

    /// <summary>The number of tasks that were examined to build this summary.</summary>
    public int Tasks { get; private init; }

    /// <summary>The number of all awaited events, including those that <c>Waits</c> omits.</summary>
    public int WaitCount { get; private set; }

    /// <summary>True if at least one awaited event is a person's approval.</summary>
    public bool AwaitsApproval { get; private set; }

    /// <summary>
    /// The number of tasks that are ready or waiting for their next attempt, grouped by what they need to run. Null if there are none.
    /// </summary>
    public Dictionary<TaskNeed, int>? Ready => _ready;

    /// <summary>The time since which a task in <c>Ready</c> could have started and no status has changed.</summary>
    public long IdleSinceMs => Math.Max(_lastChangeMs, _dueMs);

    /// <summary>True if an open task satisfies <c>HasFailedOften</c>.</summary>
    public bool KeepsFailing { get; private set; }

    /// <summary>
    /// Returns true if all tasks in <see cref="Ready"/> are scheduled for later, so that none of them counts as backlog yet.
    /// </summary>
    public bool IsAllScheduled(long nowMs) => _ready is not null && !_hasUnscheduled && _dueMs > nowMs;

    /// <summary>
    /// Returns true if at least three attempts of the task have ended without success. A snooze, with which a handler postpones its own
    /// work, doesn't count.
    /// </summary>
    public static bool HasFailedOften(WorkflowCells cells, RunState run, TaskDefinition task) =>
        cells.StatusOf(task.Index) is { } status
        && status.Attempt - (run[task.Index] == TaskState.RetryWait ? 0 : 1) is >= StuckAttemptCount and var ended
        && ended - cells.CountSnoozes(task.Index, status.Generation) >= StuckAttemptCount;

    public static OpenWork Of(IdleJob job, long dueMs) => job.Need is not { } need ? Nothing : new()
    {
        Tasks = job.Summary.Tasks,
        KeepsFailing = job.KeepsFailing,
        _ready = new(1) { [need] = 1 },
        _hasUnscheduled = job.Activity != RunActivity.Scheduled,
        _dueMs = dueMs,
    };

    public static OpenWork Of(WorkflowCells cells, RunState run)
    {
        var work = new OpenWork { _lastChangeMs = cells.Created.PhysicalMs, Tasks = run.Definition.Tasks.Count };
        foreach (var task in run.Definition.Tasks) work.AddTask(cells, run, task);
        foreach (var step in run.Method?.Journal.OpenSteps ?? []) work.AddStep(cells, step);
        return work is { _children: null, _ready: null, WaitCount: 0, KeepsFailing: false } ? Nothing : work;
    }

    private void AddTask(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (state, status) = (run[task.Index], cells.StatusOf(task.Index));
        _lastChangeMs = Math.Max(_lastChangeMs, status?.Timestamp.PhysicalMs ?? 0);
        if (state.IsTerminal()) return;
        KeepsFailing |= HasFailedOften(cells, run, task);
        if (state == TaskState.Running && cells.TargetOf(task.Index, status) is { } target) AddControlTarget(cells, task, status!, target);
        if (task.IsControl || state is not (TaskState.Pending or TaskState.RetryWait) || !run.IsReadyByOwnCells(task)) return;
        _hasUnscheduled = _hasUnscheduled || ActivitySummary.OfTask(cells, run, task).Activity != RunActivity.Scheduled;
        _ready ??= [];
        _ready[task.Need] = _ready.GetValueOrDefault(task.Need) + 1;
        _dueMs = Math.Min(_dueMs, state == TaskState.RetryWait ? status!.Detail.RetryAtUnixMs : 0);
    }

    private void AddStep(WorkflowCells cells, Step step)
    {
        if (step.Child is { } child) (_children ??= []).Add(child);
        if (!step.AwaitsEvent) return;
        var isApproval = step.IsApproval ?? AwaitedEvent.IsApproval(step.Name);
        if (!CountWait(isApproval)) return;
        var path = MethodRunText.PathOf(cells, step.Number);
        (_waits ??= []).Add(new AwaitedEvent(path, step.Name) { NeedsApproval = isApproval, Receiver = ReceiverOf(cells) });
    }

    // A child workflow that a method has called stores its own events, so a signal must be sent to that child. Null means the top-level
    // workflow.
    private static WorkflowId? ReceiverOf(WorkflowCells cells) => cells.Mailbox is { Lineage: not null } child ? child.Id : null;

    // Counts a wait, and returns true if there is still space to list it.
    private bool CountWait(bool isApproval)
    {
        AwaitsApproval |= isApproval;
        WaitCount++;
        return (isApproval ? ++_approvalCount : WaitCount - _approvalCount) <= RunDetails.WaitsMax;
    }

    private void AddControlTarget(WorkflowCells cells, TaskDefinition task, TaskStatus status, ControlTarget target)
    {
        if (target is ChildTarget child) (_children ??= []).Add(child.Id);
        if (target is not WaitTarget || task.Arguments["event"] is not { } eventTemplate) return;
        var approvalFlag = WaitTerms.ExplicitApprovalOf(task.Arguments);
        var isApproval = approvalFlag ?? AwaitedEvent.IsApproval(ValueTemplate.TextOf(eventTemplate));
        // Only listed waits have their name resolved, because a name may be an expression and a loop may have 100,000 waits.
        if (!CountWait(isApproval) || EventMatcher.NameOf(cells, task, status) is not { } name) return;
        var wait = new AwaitedEvent(cells.PathOf(task.Index), name)
        {
            NeedsApproval = approvalFlag ?? AwaitedEvent.IsApproval(name),
            Receiver = ReceiverOf(cells),
        };
        AwaitsApproval |= wait.NeedsApproval;
        (_waits ??= []).Add(wait);
    }
}
