using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Lets only one workflow at a time start tasks while an owner's memory is nearly full. That workflow, called the leader, is the oldest one
/// with a ready task, except that work in progress goes first. When it has finished and been archived, its memory is free for the others.
/// If all workflows waited, no memory would ever be freed. Design: docs/internals/full-nodes.md.
/// </summary>
internal sealed class LowMemoryGate(
    TurnContext turn, CellStore store, OwnerMemoryMonitor memory, AcceptedWorkGate acceptedWork, ClaimTracker claims, DeadlineQueue timers)
{
    // Several tasks are woken, because some may have no slot or worker. A task that isn't woken is retried by its own timer.
    private const int WakeCount = 8;

    // Waking a job loads its derived state, which can itself fill the memory. The job is then blocked, drops that state, frees the memory,
    // and is woken again. To break this loop, waiters are woken only occasionally after this many rounds without a start.
    private const int RepeatsMax = 8;

    // A leader that has had no attempt for this long is waiting for something else, and must not block the others.
    private static readonly TimeSpan LeaderIdleTimeout = TimeSpan.FromMilliseconds(250);

    // Within this time, the owners find that the previous leader can be archived, and report that they are archiving.
    private static readonly TimeSpan ArchivingDelay = TimeSpan.FromSeconds(3);

    private readonly SortedSet<Waiter> _waiting = [];

    // Failed attempts use memory and free none, so all tools whose last attempt failed share one attempt per `LeaderIdleTimeout`. Their
    // tasks wait in `_skipped` until `_pausedUntilTicks`, so that other tasks can overtake them.
    private readonly SortedSet<Waiter> _skipped = [];
    private readonly HashSet<string> _failingTools = [];
    private long _pausedUntilTicks = long.MinValue;

    // The attempt that the leader started last. It is null once that attempt has failed or the leader sleeps, which ends its turn.
    private (TaskRef Task, int Attempt, string Tool)? _lastStart;
    private WorkflowId? _leader;

    // The last time at which the leader started a task or had a claimed attempt.
    private long _activeTicks;

    // The first waiter of the last round of wake-ups. A round that starts no later in the queue counts in `_repeats`.
    private (Waiter Waiter, long Ticks) _lastWoken;
    private int _repeats;

    /// <summary>Returns true if a task of the workflow that calls this tool must wait for memory.</summary>
    public bool MustWait(WorkflowCells cells, string tool) => memory.IsFull(cells.Bucket) && (IsPaused(tool) || !MayContinue(cells));

    /// <summary>Queues a blocked task. It is planned again when it is the oldest, or when memory is available.</summary>
    public void Enqueue(WorkflowCells cells, TaskDefinition task)
    {
        _waiting.Add(new(RankOf(cells), cells.Id, task.Index, task.Tool));
        SkipPausedWaiters();
    }

    /// <summary>Records that a task is starting. If memory is full, its workflow becomes the leader.</summary>
    public void OnStart(NextAttempt next)
    {
        var (cells, task, _, attempt) = next;
        _repeats = 0;
        if (!memory.IsFull(cells.Bucket) || MustWait(cells, task.Tool)) return;
        (_leader, _activeTicks, _lastStart) = (cells.RootId, turn.Now.Ticks, (new(cells.Id, task.Index), attempt, task.Tool));
        _failingTools.Remove(task.Tool);
        memory.Overdraft.Add(cells);
    }

    /// <summary>Wakes the oldest tasks that may continue.</summary>
    public void Wake()
    {
        if (_waiting.Count + _skipped.Count == 0) _failingTools.Clear();
        else if (_leader is { } leader && claims.Workflows.Any(id => store.Find(id)?.RootId == leader)) _activeTicks = turn.Now.Ticks;
        else if (IsLeaderActive() && IsAsleep(store.Find(_leader!.Value)!)) _lastStart = null;
        else DemoteLeaderIfFailed();
        SkipPausedWaiters();
        for (var woken = 0; woken < WakeCount && FindOldestWaiter() is { } first; woken++)
        {
            if (store.Find(first.Workflow) is { } cells && MustWait(cells, first.Tool)) return;
            if (woken == 0 && !TryBeginRound(first)) return;
            _waiting.Remove(first);
            _skipped.Remove(first);
            SkipPausedWaiters();
            timers.Add(new TaskRef(first.Workflow, first.Task), TimeSpan.Zero);
        }
    }

    private void DemoteLeaderIfFailed()
    {
        if (_lastStart is not var (task, attempt, tool)) return;
        if (store.Find(task.Workflow)?.StatusOf(task.Task) is not { State: TaskState.RetryWait } last || last.Attempt != attempt) return;
        _failingTools.Add(tool);
        (_lastStart, _pausedUntilTicks) = (null, turn.Now.After(LeaderIdleTimeout - turn.Now.Since(_activeTicks)));
    }

    private bool IsPaused(string tool) => turn.Now.Ticks < _pausedUntilTicks && _failingTools.Contains(tool);

    // Keeps the first entry of `_waiting` one whose tool isn't paused, on which `FindOldestWaiter` relies.
    private void SkipPausedWaiters()
    {
        for (; _waiting.Count > 0 && IsPaused(_waiting.Min.Tool); _waiting.Remove(_waiting.Min)) _skipped.Add(_waiting.Min);
    }

    private Waiter? FindOldestWaiter()
    {
        if (_skipped.Count == 0 || IsPaused(_skipped.Min.Tool)) return _waiting.Count > 0 ? _waiting.Min : null;
        return _waiting.Count > 0 && _waiting.Min.CompareTo(_skipped.Min) < 0 ? _waiting.Min : _skipped.Min;
    }

    private bool TryBeginRound(Waiter first)
    {
        var isRepeat = first.CompareTo(_lastWoken.Waiter) <= 0;
        if (isRepeat && _repeats == RepeatsMax && turn.Now.Since(_lastWoken.Ticks) < LeaderIdleTimeout) return false;
        if (isRepeat) _repeats = Math.Min(_repeats + 1, RepeatsMax);
        _lastWoken = (first, turn.Now.Ticks);
        return true;
    }

    private (bool IsNew, HlcTimestamp Created) RankOf(WorkflowCells cells) => (!IsInProgress(cells), (cells.Root ?? cells).Created);

    // Memory has been spent on this workflow since the node became full, and other workflows wait until it is returned.
    private bool IsInProgress(WorkflowCells cells) => memory.Overdraft.Contains(cells) || acceptedWork.IsInAllowance(cells);

    private bool IsAsleep(WorkflowCells root) => root.Method is { Journal.Calls.IsDone: true }
        && TreeActivity.Of(root, turn.Now.WallMs).Due.Activity is RunActivity.Waiting or RunActivity.Scheduled;

    private static bool HasStarted(WorkflowCells cells) => cells.Lineage is not null || cells.OfKind(CellKind.Status).Any();

    private bool MayContinue(WorkflowCells cells)
    {
        if (!memory.IsFreedByFinishing(cells.Bucket)) return false;
        if (IsLeaderActive()) return _leader == cells.RootId;

        // A waiter keeps the rank that it was queued with, which may be better than its rank now. It must not wait for itself.
        var isOutranked = FindOldestWaiter() is { } first && first.Workflow != cells.Id && first.Rank.CompareTo(RankOf(cells)) < 0
            && CouldLead(first);
        return !isOutranked && MayLead(cells);
    }

    private bool IsLeaderActive() => _lastStart is not null
        && _leader is { } leader && turn.Now.Since(_activeTicks) < LeaderIdleTimeout && store.Find(leader) is { IsOpen: true };

    private bool CouldLead(Waiter waiter) =>
        store.Find(waiter.Workflow) is { } first && memory.IsFreedByFinishing(first.Bucket) && MayLead(first);

    // A new leader must wait until the memory that earlier leaders added (the overdraft) has been archived. If that doesn't happen, those
    // leaders may be waiting for another workflow, which is then allowed to continue.
    private bool MayLead(WorkflowCells cells) => _leader == cells.RootId || memory.Overdraft.Bytes < store.Resources.Shares.GrowthStep
        || MayLeadAtOnce(cells)
        || (turn.Now.Since(_activeTicks) >= ArchivingDelay && !memory.IsArchivingForSpace(cells.Bucket)
            && (HasStarted(cells) || IsInProgress(cells) || memory.ValidateGrowth(cells.Bucket, 0) is null));

    // Work in progress waits only for the overdraft of finished workflows, because the rest may be its own or its sender's. It leaves the
    // memory beyond two thirds to decisions, which may finish a run, and to the recipients that senders wait for.
    private bool MayLeadAtOnce(WorkflowCells cells)
    {
        if (!IsInProgress(cells) || memory.Overdraft.FinishedBytes >= store.Resources.Shares.GrowthStep) return false;
        var limit = cells.Method is not null || acceptedWork.IsInAllowance(cells) ? MemoryPressure.Critical : MemoryPressure.Severe;
        return memory.ValidateGrowth(cells.Bucket, 0, limit) is null;
    }

    private readonly record struct Waiter((bool IsNew, HlcTimestamp Created) Rank, WorkflowId Workflow, int Task, string Tool)
        : IComparable<Waiter>
    {
        public int CompareTo(Waiter other) => (Rank, Workflow, Task).CompareTo((other.Rank, other.Workflow, other.Task));
    }
}
