using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Kernel;

/// <summary>
/// Handles the state core's inputs in place of <c>ReplicaInputs</c> while the disk is full. The core writes nothing, so it neither plans
/// workflows nor stores its peers' writes, and it tells its peers to take over its buckets temporarily. Reads continue: they are forwarded
/// to other owners, or answered from state that is already in the log. No output therefore has to wait for the log.
/// </summary>
internal sealed class FullDiskInputs(ReplicaComponents components, ReplicaInputs normalInputs)
{
    private static readonly TimeSpan AnnouncePeriod = TimeSpan.FromSeconds(1);

    private readonly TurnContext _turn = components.Turn;
    private readonly Replicator _replicator = components.Replicator;

    // The timers that fired while the disk was full. They are handled once it has space again.
    private readonly List<NodeTimer> _deferredTimers = [];

    // The placement (the owners of each bucket) at the time when the disk filled up, or null if the node hadn't joined yet.
    private PlacementView? _placementBefore;
    private long _nextAnnounceTicks;

    public void Begin(Now now, Func<int, bool> isDurable, Outbox outbox)
    {
        _turn.OnDiskFull(isDurable);
        (_placementBefore, _nextAnnounceTicks) = (_turn.Placement, now.Ticks);
        if (_placementBefore is not null) OnPlacement(_placementBefore);
        OnTick(now, outbox);
    }

    public void End(Now now, Outbox outbox)
    {
        var placement = _turn.Placement;
        _turn.OnDiskFree();

        // Restore the old placement first, so that `CatchUp` handles everything that has changed since as one change of placement.
        _turn.SetPlacement(_placementBefore!);
        if (placement is not null) CatchUp(now, placement, outbox);
        foreach (var timer in _deferredTimers) normalInputs.OnTimer(now, timer, outbox);
        _deferredTimers.Clear();
    }

    public void OnPlacement(PlacementView placement) => _turn.SetPlacement(_replicator.ApplyPeerStatus(placement));

    // Messages that aren't needed for reads are dropped. Their senders repeat them, or repair recovers their content.
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (!normalInputs.AcceptsMessagesFrom(from)) return;
        normalInputs.Begin(now, outbox);
        if (message is Forward forward && DiskFullRejections.Validate(_turn, forward.Command) is { } rejection)
            new CommandOrigin(from, forward.Request).SendReply(_turn, rejection);
        else if (message is Forward or ForwardAnswer or ListUnderWay) components.Commands.OnMessage(from, message);
        else if (message is ClockAsk request) _replicator.Clock.OnTimeRequest(from, request);
        else if (message is BucketsLacked missing) _replicator.OnMissingBucketsWhileDiskIsFull(from, missing);
    }

    public void OnCommand(Now now, long commandId, Command command, Outbox outbox)
    {
        normalInputs.Begin(now, outbox);
        if (!command.IsRead) outbox.Add(new Answer(commandId, DiskFullRejections.WritesRejected));
        else if (_turn.Placement is null) normalInputs.OnCommand(now, commandId, command, outbox);
        else components.Commands.OnCommand(commandId, command);
    }

    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer != ReplicaInputs.Tick)
        {
            _deferredTimers.Add(timer);
            return;
        }

        ReplicaInputs.SetTick(now, outbox);
        OnTick(now, outbox);
    }

    private void OnTick(Now now, Outbox outbox)
    {
        if (_turn.Placement is null) return;
        normalInputs.Begin(now, outbox);

        // The next planner starts as soon as it gets the announcement, so it must have these writes first.
        _replicator.Pusher.FlushDurable();
        if (now.Ticks >= _nextAnnounceTicks)
        {
            _nextAnnounceTicks = now.After(AnnouncePeriod);
            _replicator.Clock.AnnounceStatus();
        }

        components.Commands.OnTick();
        _replicator.ArchiveLoader.OnTick();
    }

    // Other nodes have taken over for this one, and it has dropped their writes. So it repairs with all of its peers, which fetches the
    // missing data, before it plans anything.
    private void CatchUp(Now now, PlacementView placement, Outbox outbox)
    {
        normalInputs.Begin(now, outbox);
        var peers = placement.LivePeers.ToList();
        if (_placementBefore is not null) _replicator.Readiness.WaitFor(peers);
        normalInputs.OnPlacement(now, placement, outbox);
        normalInputs.Begin(now, outbox);
        _replicator.Clock.AnnounceStatus();
        foreach (var peer in peers) _replicator.Repairer.Open(peer);
        normalInputs.End();
    }
}
