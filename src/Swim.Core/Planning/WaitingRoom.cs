using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Planning.Limits;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning;

/// <summary>All that stands between a ready task and its claim: its limits, the queue, and the search for a slot.</summary>
internal sealed class WaitingRoom
{
    /// <summary>The kind of the timer that gives it a call where no input comes.</summary>
    public const int Timer = 2;

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(10);

    // For what is later, a tick comes first.
    private static readonly TimeSpan Ahead = TimeSpan.FromMilliseconds(200);

    private readonly ReplicaState _state;
    private readonly Demands _demands;
    private readonly Preemptions _preemptions;
    private long _timerTicks = long.MinValue;

    public WaitingRoom(ReplicaState state)
    {
        (_state, Retries) = (state, new Deadlines(state));
        (Backlog, Gates, Limits, Queue) = (new Backlog(state), new Gates(state), new LimitOwner(state), new ReadyQueue(state, Offers));
        _demands = new Demands(state, Offers, Queue.Tasks);
        _preemptions = new Preemptions(state, Queue.Tasks, _demands);
        Credits = new CreditBook(state, Offers, _demands);
    }

    public Backlog Backlog { get; }

    /// <summary>The tasks that wait for the time of their next attempt.</summary>
    public Deadlines Retries { get; }

    public Gates Gates { get; }

    public LimitOwner Limits { get; }

    public ReadyQueue Queue { get; }

    public Offers Offers { get; } = new();

    public CreditBook Credits { get; }

    /// <summary>Follows members and workers; before anything is planned.</summary>
    public void Follow()
    {
        _demands.Follow();
        if (Backlog.TakeGone() is not { } gone) return;
        Queue.Drop(gone);
        Gates.Drop(gone);
    }

    /// <summary>The task neither waits nor runs.</summary>
    public void Leave(TaskRef task)
    {
        Retries.Remove(task);
        Queue.Leave(task);
        Gates.Release(task);
    }

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        Queue.Tasks.Age(_state.Now.WallMs);
        Backlog.Shares.Tend();
        Gates.Tend();
        Limits.Tend();
        Credits.Tend();
        _preemptions.Tend();
    }

    /// <summary>Sends what a call has to say; at its end.</summary>
    public void Tell()
    {
        _demands.Tell();
        _preemptions.Tell();
        Gates.Tell();
        Limits.Tell();
        if (_demands.IsUnsettled) CallSoon();
        if (Retries.NextTicks < _state.Now.After(Ahead)) CallAt(Retries.NextTicks);
    }

    /// <summary>Something is left for another call.</summary>
    public void CallSoon() => CallAt(_state.Now.After(Soon));

    private void CallAt(long ticks)
    {
        if (_state.Now.Ticks >= _timerTicks || ticks < _timerTicks)
            _state.Outbox.SetTimer(new NodeTimer(Timer, 0, 0), _timerTicks = Math.Max(ticks, _state.Now.Ticks + Now.TicksPerMs));
    }
}
