using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Kernel;

/// <content>
/// While the disk is full the core stands still: it writes nothing, so it plans nothing and takes nothing in, and says so, that others act for it. Reads go on: they are passed to
/// others, or answered from what the log has. So nothing that it sends meanwhile has to wait for the log. The kernel gives its inputs here in that time.
/// </content>
public sealed partial class ReplicaCore
{
    private static readonly TimeSpan SayPeriod = TimeSpan.FromSeconds(1);
    private readonly List<NodeTimer> _late = [];
    private Placement? _placementBefore;
    private long _sayAt;

    /// <summary>True while it stands still.</summary>
    public bool StandsStill => _state.StandsStill;

    /// <summary>The disk is full. <paramref name="isDurable"/>: whether the log has all that is held of a bucket.</summary>
    public void StandStill(Now now, Func<int, bool> isDurable, Outbox outbox)
    {
        (_state.IsDurable, _placementBefore, _sayAt) = (isDurable, _state.Placement, now.Ticks);
        if (_placementBefore is not null) SeePlacement(_placementBefore);
        TendReads(now, outbox);
    }

    /// <summary>
    /// The disk takes records again. Others acted for this node meanwhile and told it what it did not take in: it compares its state with theirs before it plans.
    /// </summary>
    public void GoOn(Now now, Outbox outbox)
    {
        var (placement, late) = (_state.Placement, _late.ToList());
        _late.Clear();
        (_state.IsDurable, _state.Placement) = (null, _placementBefore!);
        if (placement is not null) CatchUp(now, placement, outbox);
        foreach (var timer in late) OnTimer(now, timer, outbox);
    }

    /// <summary>Members or the ring changed: for whom reads are passed to.</summary>
    public void SeePlacement(Placement placement) => _state.Placement = placement.WithOff(_clock.Off);

    /// <summary>Another node said something. What is no read is said again, or found by repair.</summary>
    public void TakeRead(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (_state.Placement is null || IsRemoved(from)) return;
        Begin(now, outbox);
        foreach (var part in PeerBatch.PartsOf(message))
        {
            if (part is Forward { Command: var command } asked && DiskFull.WhyNot(_state, command) is { } refusal) _state.Send(from, new ForwardAnswer(asked.Request, refusal));
            else if (part is Forward or ForwardAnswer or ClockAsk) Dispatch(from, part);
        }
    }

    /// <summary>Someone outside asks something.</summary>
    public void AnswerRead(Now now, long commandId, Command command, Outbox outbox)
    {
        Begin(now, outbox);
        if (!DiskFull.IsRead(command)) outbox.Add(new Answer(commandId, DiskFull.TakesNothing));
        else if (_state.Placement is null) OnCommand(now, commandId, command, outbox);
        else if (command is ListCommand list) _lists.OnCommand(commandId, list);
        else _commands.OnCommand(commandId, command);
    }

    /// <summary>A timer is due: what it is for waits, but for reads.</summary>
    public void KeepTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer.Kind != TickTimer)
        {
            _late.Add(timer);
            return;
        }

        outbox.SetTimer(timer, now.After(TickPeriod));
        TendReads(now, outbox);
    }

    private void TendReads(Now now, Outbox outbox)
    {
        if (_state.Placement is null) return;
        Begin(now, outbox);
        if (now.Ticks >= _sayAt)
        {
            _sayAt = now.After(SayPeriod);
            _clock.Say();
        }

        _commands.Tend();
        _lists.Tend();
    }

    private void CatchUp(Now now, Placement placement, Outbox outbox)
    {
        Begin(now, outbox);
        var peers = placement.LivePeers.ToList();
        // Before it plans anything.
        if (_placementBefore is not null) _readiness.Await(peers);
        OnPlacement(now, placement, outbox);
        Handle(now, outbox, () =>
        {
            _clock.Say();
            foreach (var peer in peers) _repairer.Open(peer);
        });
    }

    // Whose clock is off acts for nothing: others plan what it planned, or it plans again.
    private void OnClocks()
    {
        _state.Placement = _state.Placement.WithOff(_clock.Off);
        if (_readiness.IsReady) _commands.OnReady();
        PlanAll();
    }
}
