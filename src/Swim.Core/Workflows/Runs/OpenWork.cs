using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Activities;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs;

/// <summary>What one open workflow waits for, by its cells alone. It does not depend on the time, so it can be kept.</summary>
internal sealed class OpenWork
{
    private const int AttemptsOfStuck = 3;

    // Most open workflows only wait for a time, and share this.
    private static readonly OpenWork Nothing = new();

    private List<WorkflowId>? _children;
    private List<AwaitedEvent>? _waits;
    private Dictionary<TaskNeed, int>? _ready;
    private int _approvals;
    private bool _hasUnscheduled;
    private long _movedMs;
    private long _dueMs = long.MaxValue;

    /// <summary>The children that it follows now.</summary>
    public IReadOnlyList<WorkflowId> Children => _children ?? (IReadOnlyList<WorkflowId>)[];

    /// <summary>The first <see cref="RunDetails.WaitsMax"/> approvals, and as many other waits.</summary>
    public IReadOnlyList<AwaitedEvent> Waits => _waits ?? (IReadOnlyList<AwaitedEvent>)[];

    /// <summary>How many tasks were looked at to make it.</summary>
    public int Tasks { get; private init; }

    public int WaitCount { get; private set; }

    public bool AwaitsApproval { get; private set; }

    /// <summary>The tasks that are ready or wait for their next attempt, by what they need; null for none.</summary>
    public Dictionary<TaskNeed, int>? Ready => _ready;

    /// <summary>From when one of those could have started, and nothing else has happened.</summary>
    public long IdleSinceMs => Math.Max(_movedMs, _dueMs);

    public bool KeepsFailing { get; private set; }

    /// <summary>True where all of <see cref="Ready"/> are scheduled for later, so that none is a backlog yet.</summary>
    public bool IsAllScheduled(long nowMs) => _ready is not null && !_hasUnscheduled && _dueMs > nowMs;

    public static bool HasFailedOften(WorkflowCells cells, RunState run, TaskDefinition task) =>
        cells.StatusOf(task.Index) is { } status
        && status.Attempt - (run[task.Index] == TaskState.RetryWait ? 0 : 1) is >= AttemptsOfStuck and var ended
        && ended - cells.SnoozesOf(task.Index, status.Generation) >= AttemptsOfStuck;

    public static OpenWork Of(RestingJob job, long dueMs) => job.Need is not { } need ? Nothing : new()
    {
        Tasks = job.Summary.Tasks,
        KeepsFailing = job.KeepsFailing,
        _ready = new(1) { [need] = 1 },
        _hasUnscheduled = job.Activity != RunActivity.Scheduled,
        _dueMs = dueMs,
    };

    public static OpenWork Of(WorkflowCells cells, RunState run)
    {
        var work = new OpenWork { _movedMs = cells.Created.PhysicalMs, Tasks = run.Definition.Tasks.Count };
        foreach (var task in run.Definition.Tasks) work.Take(cells, run, task);
        foreach (var step in run.Method?.Journal.OpenSteps ?? []) work.Take(cells, step);
        return work is { _children: null, _ready: null, WaitCount: 0, KeepsFailing: false } ? Nothing : work;
    }

    private void Take(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (state, status) = (run[task.Index], cells.StatusOf(task.Index));
        _movedMs = Math.Max(_movedMs, status?.Timestamp.PhysicalMs ?? 0);
        if (state.IsTerminal()) return;
        KeepsFailing |= HasFailedOften(cells, run, task);
        if (state == TaskState.Running && cells.FollowedBy(task.Index, status) is { } followed) Follow(cells, task, status!, followed);
        if (task.IsControl || state is not (TaskState.Pending or TaskState.RetryWait) || !run.IsReadyByOwnCells(task)) return;
        _hasUnscheduled = _hasUnscheduled || OwnActivity.OfTask(cells, run, task).Activity != RunActivity.Scheduled;
        _ready ??= [];
        _ready[task.Need] = _ready.GetValueOrDefault(task.Need) + 1;
        _dueMs = Math.Min(_dueMs, state == TaskState.RetryWait ? status!.Detail.RetryAtUnixMs : 0);
    }

    private void Take(WorkflowCells cells, Step step)
    {
        if (step.Child is { } child) (_children ??= []).Add(child);
        if (!step.AwaitsEvent) return;
        var isApproval = step.IsApproval ?? AwaitedEvent.IsApproval(step.Name);
        if (!CountWait(isApproval)) return;
        var path = MethodWords.PathOf(cells, step.Number);
        (_waits ??= []).Add(new AwaitedEvent(path, step.Name) { NeedsApproval = isApproval, Receiver = ReceiverOf(cells) });
    }

    private static WorkflowId? ReceiverOf(WorkflowCells cells) => cells.Mailbox is { Lineage: not null } child ? child.Id : null;

    // Returns true if the wait is among those that are listed.
    private bool CountWait(bool isApproval)
    {
        AwaitsApproval |= isApproval;
        WaitCount++;
        return (isApproval ? ++_approvals : WaitCount - _approvals) <= RunDetails.WaitsMax;
    }

    private void Follow(WorkflowCells cells, TaskDefinition task, TaskStatus status, Followed followed)
    {
        if (followed is FollowedChild child) (_children ??= []).Add(child.Id);
        if (followed is not FollowedWait || task.Arguments["event"] is not { } written) return;
        var mark = WaitTerms.ApprovalMarkOf(task.Arguments);
        var isApproval = mark ?? AwaitedEvent.IsApproval(ValueTemplate.TextOf(written));
        // A name may be an expression, and a loop may have 100,000 of them.
        if (!CountWait(isApproval) || Events.NameOf(cells, task, status) is not { } name) return;
        var wait = new AwaitedEvent(cells.PathOf(task.Index), name)
        {
            NeedsApproval = mark ?? AwaitedEvent.IsApproval(name),
            Receiver = ReceiverOf(cells),
        };
        AwaitsApproval |= wait.NeedsApproval;
        (_waits ??= []).Add(wait);
    }
}
