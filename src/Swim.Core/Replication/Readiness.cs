using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Whether this node may plan and write: not before it has exchanged state with every other member it can reach, after a start
/// and after a partition healed, or waited in vain for a while. Meanwhile commands wait.
/// </summary>
internal sealed class Readiness(ReplicaCall call)
{
    /// <summary>
    /// How long a node with old data waits for a member that is up and silent. One whose state loop stands still is taken for dead sooner.
    /// </summary>
    public static readonly TimeSpan SlowMemberPatience = TimeSpan.FromMinutes(1);

    private readonly SortedSet<NodeId> _awaited = [];
    private long _deadline;
    private bool _started;
    private bool _hasMissed;
    private bool _hasBegun;

    /// <summary>Whether this node's clock lets it write.</summary>
    public required ClockMonitor Clock { get; init; }

    /// <summary>True when it may answer reads: it holds what the others did, or stands still, when no exchange can end.</summary>
    public bool HasState => HasExchangedAll || (_started && call.IsDiskFull);

    /// <summary>True when it may plan and write.</summary>
    public bool IsReady => HasExchangedAll && Clock.AcceptsWrites;

    /// <summary>True after a restart, while the host is still looking for the other members.</summary>
    public bool IsSearchingForPeers { get; set; }

    /// <summary>True if a member that seems to be down may still be found. It may have finished work that looks open here.</summary>
    public bool AwaitsMissingPeer => IsSearchingForPeers && call.Placement.OtherHolders.Any(call.Placement.IsDown);

    private bool HasExchangedAll => _started && _awaited.Count == 0;

    /// <summary>True when it may not write, since its clock is off or its stamps are refused.</summary>
    public bool IsClockOff => Clock.OffByMs != 0 || Clock.AreStampsRefused;

    /// <summary>Somebody cannot be asked: nobody knows what that one has seen of this node.</summary>
    public void Miss() => _hasMissed = true;

    /// <summary>It goes to work. True when it does so for the first time since the start, and somebody could not be asked or did not answer.</summary>
    public bool Begin()
    {
        var isBlind = _hasMissed && !_hasBegun;
        _hasBegun = true;
        return isBlind;
    }

    /// <summary>True when an exchange with another node has completed since the start.</summary>
    public bool HasExchanged { get; private set; }

    /// <summary>
    /// True for a node of which this one, which has exchanged state with nobody yet, has not heard: that one sees another ring, and what this one takes for its
    /// own, and for all there is, is not. Others, whom it knows, it has asked.
    /// </summary>
    public bool IsStrangerTo(NodeId asker) => !HasExchanged && asker != call.Self && call.Placement.Find(asker) is null;

    /// <summary>Begins, or adds to, the wait for these peers: the longer, the longer this node was <paramref name="away"/>.</summary>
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

    /// <summary>A member says that its disk is full.</summary>
    public void OnFull(NodeId peer)
    {
        if (_awaited.Count == 1 && _awaited.Min == peer) _deadline = Math.Min(_deadline, call.Now.After(call.Settings.ReadyTimeout));
    }

    /// <summary>Nobody else is known: nothing to wait for.</summary>
    public void StartAlone() => _started = _hasBegun = true;

    /// <summary>The exchange with that peer ended, well or because it is down; true when this made the node ready.</summary>
    public bool OnExchanged(NodeId peer, bool isDown)
    {
        if (isDown) Miss();
        else HasExchanged = true;
        return _awaited.Remove(peer) && _awaited.Count == 0;
    }

    /// <summary>True when the wait has just run out.</summary>
    public bool Expire()
    {
        if (_awaited.Count == 0 || call.Now.Ticks < _deadline) return false;
        _awaited.Clear();
        Miss();
        return true;
    }
}
