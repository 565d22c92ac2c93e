using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Decides whether this node may plan and write. After a start, a pause or a healed partition, the node's data may be outdated. So it must
/// first complete a repair exchange with every reachable member, or wait until that times out. Commands wait in the meantime.
/// </summary>
internal sealed class Readiness(ReplicaCall call)
{
    /// <summary>
    /// The maximum time that a node with old data waits for a member that is up but doesn't respond. A member whose state loop hangs is
    /// declared dead sooner than this.
    /// </summary>
    public static readonly TimeSpan SlowMemberPatience = TimeSpan.FromMinutes(1);

    private readonly SortedSet<NodeId> _awaited = [];
    private long _deadline;
    private bool _started;
    private bool _hasMissed;
    private bool _hasBegun;

    /// <summary>The monitor that says whether this node's clock allows it to write.</summary>
    public required ClockMonitor Clock { get; init; }

    /// <summary>
    /// True if this node may serve reads. That requires the exchanges to be over, unless the disk is full, in which case no exchange can
    /// finish.
    /// </summary>
    public bool HasState => HasExchangedAll || (_started && call.IsDiskFull);

    /// <summary>True if this node may plan and write.</summary>
    public bool IsReady => HasExchangedAll && Clock.AcceptsWrites;

    /// <summary>True after a restart, while the host is still looking for the other members.</summary>
    public bool IsSearchingForPeers { get; set; }

    /// <summary>True if a member that seems to be down may still be found. It may have finished work that looks open here.</summary>
    public bool AwaitsMissingPeer => IsSearchingForPeers && call.Placement.OtherHolders.Any(call.Placement.IsDown);

    private bool HasExchangedAll => _started && _awaited.Count == 0;

    /// <summary>True if this node may not write, because its clock is off or its timestamps are rejected.</summary>
    public bool IsClockOff => Clock.OffByMs != 0 || Clock.AreStampsRefused;

    /// <summary>Records that a member couldn't be reached, so it is unknown which of this node's writes that member has seen.</summary>
    public void Miss() => _hasMissed = true;

    /// <summary>
    /// Records that the node starts working. Returns true if this is the first time since startup and some member was missed. The caller
    /// must then take a new writer ID, because that member may have writes that this node's disk has lost.
    /// </summary>
    public bool Begin()
    {
        var isBlind = _hasMissed && !_hasBegun;
        _hasBegun = true;
        return isBlind;
    }

    /// <summary>True once an exchange with any other node has completed since startup.</summary>
    public bool HasExchanged { get; private set; }

    /// <summary>
    /// Returns true if the caller is unknown and this node hasn't exchanged state with any node yet. The caller then uses a different ring,
    /// so this node is wrong about which buckets it owns and can't assume that it has all their data.
    /// </summary>
    public bool IsStrangerTo(NodeId asker) => !HasExchanged && asker != call.Self && call.Placement.Find(asker) is null;

    /// <summary>
    /// Adds these peers to the wait. The timeout grows with <paramref name="away"/>, the time for which this node was suspended.
    /// </summary>
    public void Await(IReadOnlyCollection<NodeId> peers, TimeSpan away = default)
    {
        _started = true;
        if (peers.Count == 0) return;
        if (_awaited.Count == 0) _deadline = 0;
        _awaited.UnionWith(peers);
        // The peers that a restarted node reached first may be as outdated as the node itself.
        if (IsSearchingForPeers && HasExchanged) away = SlowMemberPatience;
        var patience = Math.Clamp(away.Ticks, call.Settings.ReadyTimeout.Ticks, SlowMemberPatience.Ticks);
        _deadline = Math.Max(_deadline, call.Now.Ticks + patience);
    }

    /// <summary>Shortens the wait if it is only for this peer, which can't complete an exchange while its disk is full.</summary>
    public void OnFull(NodeId peer)
    {
        if (_awaited.Count == 1 && _awaited.Min == peer) _deadline = Math.Min(_deadline, call.Now.After(call.Settings.ReadyTimeout));
    }

    /// <summary>Starts without waiting, because no other member is up.</summary>
    public void StartAlone() => _started = _hasBegun = true;

    /// <summary>
    /// Records that the exchange with a peer has completed, or was abandoned because the peer is down. Returns true if that ends the wait.
    /// </summary>
    public bool OnExchanged(NodeId peer, bool isDown)
    {
        if (isDown) Miss();
        else HasExchanged = true;
        return _awaited.Remove(peer) && _awaited.Count == 0;
    }

    /// <summary>Ends the wait if its deadline has passed, and returns true in that case.</summary>
    public bool Expire()
    {
        if (_awaited.Count == 0 || call.Now.Ticks < _deadline) return false;
        _awaited.Clear();
        Miss();
        return true;
    }
}
