using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Limits;
using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning;

/// <summary>
/// Holds the components in which a ready task waits before it is claimed: timers, pauses, circuit breakers, limits, the ready queue and the
/// search for a free slot. It routes messages and ticks to them, and removes a task from all of them at once. <c>ClaimGranter</c> decides
/// where each task waits.
/// </summary>
internal sealed class WaitingRoom
{
    /// <summary>The kind of the timer that starts a turn when no input arrives.</summary>
    public const int Timer = 2;

    private const int CatchUpSteps = 2;

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(10);

    // A later deadline needs no timer yet, because the periodic tick comes first.
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(200);

    private readonly ReplicaCall _call;
    private readonly ClusterPause _pause;
    private readonly Demands _demands;
    private readonly Preemptions _preemptions;
    private IReadOnlyList<PoolPause> _seenPauses = [];
    private long _seenOffers;
    private long _timerTicks = long.MinValue;
    private bool _isInBurst;
    private int _timersAfterStep;

    public WaitingRoom(ReplicaCall call, CellStore store)
    {
        _call = call;
        _pause = store.System.Pause;
        Retries = new Deadlines(call);
        Paused = new PausedTasks(call.Settings.Aging);
        Breakers = new Breakers(call, Retries);
        Backlog = new Backlog(call, store);
        Gates = new Gates(call, store);
        Limits = new LimitOwner(call);
        Queue = new ReadyQueue(call, store, Offers);
        _demands = new Demands(call, store, Offers, Queue.Tasks);
        _preemptions = new Preemptions(call, Queue.Tasks, _demands);
        Credits = new CreditBook(call, Offers, _demands);
        Unserved = new UnservedWork(call, Queue.Tasks, Offers);
    }

    public Backlog Backlog { get; }

    /// <summary>The timers of tasks and workflows, such as retry delays and timeouts.</summary>
    public Deadlines Retries { get; }

    public PausedTasks Paused { get; }

    public Breakers Breakers { get; }

    public Gates Gates { get; }

    public LimitOwner Limits { get; }

    public ReadyQueue Queue { get; }

    public Offers Offers { get; } = new();

    public CreditBook Credits { get; }

    public UnservedWork Unserved { get; }

    /// <summary>Applies changes of members, workers and pauses. Call it before planning.</summary>
    public void Refresh()
    {
        _demands.Follow();
        if (Backlog.TakeGone() is { } gone) Drop(gone);
        FollowPauses();
    }

    /// <summary>Removes the tasks of a deleted workflow.</summary>
    public void Forget(WorkflowId workflow) => Drop(Backlog.Take(workflow));

    private void Drop(IEnumerable<TaskRef> gone)
    {
        foreach (var task in gone)
        {
            Queue.Leave(task);
            Gates.Drop(task);
            Paused.Leave(task);
            Breakers.Leave(task);
        }
    }

    /// <summary>Handles a message about slots or limits, and ignores any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case CreditGrant grant:
                Credits.OnGrant(from, grant);
                break;
            case PermitAsks asks:
                Limits.OnAsks(from, asks);
                break;
            case PermitAnswers answers:
                Gates.OnAnswers(from, answers);
                break;
            case WorkerCatalog catalog:
                Offers.OnCatalog(from, catalog);
                _call.Send(from, new WorkerCatalogAck(_call.Placement.Epoch, catalog.Epoch, catalog.Version));
                break;
        }
    }

    /// <summary>Takes a task or workflow whose deadline has passed or whose limits have changed. Returns null if there is none.</summary>
    public TaskRef? TakeDue(bool isUrgentOnly) => Retries.TakeDue(isUrgentOnly) ?? Gates.TakeMoved() ?? Paused.TakeReleased();

    /// <summary>
    /// Returns how many timers this turn may handle. During a burst of timers the steps are short, because each job needs several turns to
    /// finish.
    /// </summary>
    public int BeginStep()
    {
        _isInBurst = _isInBurst && Retries.NextTicks <= _call.Now.Ticks;
        if (!_isInBurst) return _call.Settings.StepWorkflows;
        if (!_call.IsTimerTurn) return 0;

        // A step also takes as many timers as were added since the last step. Otherwise, a steady stream of short delays would fall further
        // and further behind.
        var added = Math.Clamp(Retries.Count - _timersAfterStep, 0, CatchUpSteps * _call.Settings.StepWorkflows);
        return Math.Max(1, _call.Settings.StepWorkflows / 4) + added;
    }

    /// <summary>Records that this turn has used up its timer budget, which starts or continues a burst.</summary>
    public void EndStep()
    {
        if (_call.IsTimerTurn || !_isInBurst) _timersAfterStep = Retries.Count;
        _isInBurst = true;
    }

    /// <summary>Takes the first queued task for which there is a credit. Returns null if there is none.</summary>
    public Turn? TakeTurn() => Queue.TakeNext(Credits);

    /// <summary>Removes the task from all queues, and releases its limits.</summary>
    public void Leave(TaskRef task)
    {
        Retries.Remove(task);
        Queue.Leave(task);
        Gates.Release(task);
        Paused.Leave(task);
        Breakers.Leave(task);
    }

    public void Tend()
    {
        Queue.Tasks.Age(_call.Now.WallMs);
        Paused.Age(_call.Now.WallMs);
        Backlog.Shares.Tend();
        Breakers.Tend();
        Gates.Tend();
        Limits.Tend();
        Credits.Tend();
        _preemptions.Tend();
        Unserved.Tend();
    }

    /// <summary>Sends the turn's messages about slots and limits, and sets the next timer.</summary>
    public void EndTurn()
    {
        Backlog.EndTurn();
        if (Backlog.IsBehind || Gates.IsBehind) WakeNextTurn();
        _demands.Tell();
        _preemptions.Tell();
        Gates.Tell();
        Limits.Tell();
        if (_demands.IsUnsettled) WakeSoon();
        if (Retries.NextTicks < _call.Now.After(Ahead)) WakeAt(Retries.NextTicks);
    }

    public void WakeSoon() => WakeAt(_call.Now.After(Soon));

    /// <summary>Continues a long pass as soon as the pending inputs have been handled.</summary>
    public void WakeNextTurn() => WakeAt(_call.Now.Ticks);

    // A new pause or throttle needs no wake-up, because every task is checked again before it is claimed.
    private void FollowPauses()
    {
        var pauses = _pause.Pools.Active;
        if (pauses == _seenPauses && (pauses.Count == 0 || Offers.Version == _seenOffers)) return;
        var hasChanged = !pauses.Select(EffectOf).SequenceEqual(_seenPauses.Select(EffectOf));
        (_seenPauses, _seenOffers) = (pauses, Offers.Version);
        // A throttled task that has all of its permits may have lost its last worker, so it is planned again.
        foreach (var passage in Gates.UnderThrottle.Where(one => hasChanged || one.Awaited is null)) Paused.Hold(passage.Terms, null);
        Paused.Release(pauses);

        static (string, string, string) EffectOf(PoolPause pause) => (pause.Namespace, pause.Name, pause.Rate);
    }

    private void WakeAt(long ticks)
    {
        ticks = Math.Max(ticks, _call.Now.Ticks + Now.TicksPerMs);
        if (_call.Now.Ticks >= _timerTicks || ticks < _timerTicks) _call.Outbox.SetTimer(new NodeTimer(Timer, 0, 0), _timerTicks = ticks);
    }
}
