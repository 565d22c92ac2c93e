using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Kernel;

/// <summary>
/// Handles the state core's inputs in place of <c>ReplicaInputs</c> while the disk is full. The core writes nothing, so it neither plans
/// nor merges, and it tells its peers to stand in for it. Reads continue: they are forwarded to other owners, or answered from state that
/// is already in the log. No output therefore has to wait for the log.
/// </summary>
internal sealed class FullDiskInputs(ReplicaParts parts, ReplicaInputs usual)
{
    private static readonly TimeSpan SayPeriod = TimeSpan.FromSeconds(1);

    private readonly ReplicaCall _call = parts.Call;
    private readonly Replicator _replicator = parts.Replicator;

    // The timers that fired while the disk was full. They are handled once it has space again.
    private readonly List<NodeTimer> _late = [];
    private Placement? _placementBefore;
    private long _sayAt;

    public void Begin(Now now, Func<int, bool> isDurable, Outbox outbox)
    {
        _call.OnDiskFull(isDurable);
        (_placementBefore, _sayAt) = (_call.Placement, now.Ticks);
        if (_placementBefore is not null) OnPlacement(_placementBefore);
        Tend(now, outbox);
    }

    public void End(Now now, Outbox outbox)
    {
        var placement = _call.Placement;
        _call.OnDiskFree();
        _call.See(_placementBefore!);
        if (placement is not null) CatchUp(now, placement, outbox);
        foreach (var timer in _late) usual.OnTimer(now, timer, outbox);
        _late.Clear();
    }

    public void OnPlacement(Placement placement) => _call.See(_replicator.Adjust(placement));

    // Messages that aren't needed for reads are dropped. Their senders repeat them, or repair recovers their content.
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (!usual.ListensTo(from)) return;
        usual.Begin(now, outbox);
        if (message is Forward asked && DiskFull.WhyNot(_call, asked.Command) is { } refusal)
            new Origin(from, asked.Request).Answer(_call, refusal);
        else if (message is Forward or ForwardAnswer or ListUnderWay) parts.Commands.OnMessage(from, message);
        else if (message is ClockAsk ask) _replicator.Clock.OnAsk(from, ask);
        else if (message is BucketsLacked lacked) _replicator.OnLackedWhileDiskIsFull(from, lacked);
    }

    public void OnCommand(Now now, long commandId, Command command, Outbox outbox)
    {
        usual.Begin(now, outbox);
        if (!command.IsRead) outbox.Add(new Answer(commandId, DiskFull.TakesNothing));
        else if (_call.Placement is null) usual.OnCommand(now, commandId, command, outbox);
        else parts.Commands.OnCommand(commandId, command);
    }

    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer != ReplicaInputs.Tick)
        {
            _late.Add(timer);
            return;
        }

        ReplicaInputs.SetTick(now, outbox);
        Tend(now, outbox);
    }

    private void Tend(Now now, Outbox outbox)
    {
        if (_call.Placement is null) return;
        usual.Begin(now, outbox);
        if (now.Ticks >= _sayAt)
        {
            _sayAt = now.After(SayPeriod);
            _replicator.Clock.Say();
        }

        parts.Commands.Tend();
        _replicator.Loads.Tend();
    }

    // Other nodes have stood in for this one, and it has dropped their writes. So it repairs with all of its peers before it plans
    // anything.
    private void CatchUp(Now now, Placement placement, Outbox outbox)
    {
        usual.Begin(now, outbox);
        var peers = placement.LivePeers.ToList();
        if (_placementBefore is not null) _replicator.Readiness.Await(peers);
        usual.OnPlacement(now, placement, outbox);
        usual.Begin(now, outbox);
        _replicator.Clock.Say();
        foreach (var peer in peers) _replicator.Repairer.Open(peer);
        usual.End();
    }
}
