using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>Tells the host to announce that this node is no longer starting, which makes it an owner of limits.</summary>
internal sealed record NodeSettled : Output;

/// <summary>
/// Decides whether a rolling deployment may stop the next node, now that this node has started. That is safe once this node has repaired
/// with (fetched the writes of) every live member on the current hash ring, and no live member is leaving or still copying.
/// <see cref="InitialSync"/> can't decide this, because it gives up on a member that doesn't respond. Once the node is ready, it stays
/// ready.
/// </summary>
internal sealed class RolloutReadiness(
    TurnContext turn, Readiness readiness, InitialSync initialSync, MissingBucketTracker missingBuckets, Repairer repairer)
{
    /// <summary>
    /// The time for which there must be no obstacle. A member announces that it is copying only after it has done so for a second.
    /// </summary>
    public static readonly TimeSpan StableTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(200);

    private readonly SortedDictionary<NodeId, ulong> _repairedRingByPeer = [];
    private long _nextCheckTicks;
    private long? _stableSinceTicks;

    /// <summary>A sentence that says what the node is waiting for, or null once it is ready.</summary>
    public string? WaitReason { get; private set; } = "The node has not exchanged its data with the other members yet.";

    /// <summary>Records that a repair has fetched everything that the peer stored, while both nodes used this ring.</summary>
    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        if (WaitReason is not null) _repairedRingByPeer[peer] = ring;
    }

    /// <summary>Reevaluates <c>WaitReason</c> periodically, until the node is ready.</summary>
    public void OnTick()
    {
        if (WaitReason is null || turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        var placement = turn.Placement;
        var awaited = placement.LivePeers.Where(peer => _repairedRingByPeer.GetValueOrDefault(peer) != placement.Map.Fingerprint).ToList();
        if (turn.Settings.SettlesEarly) awaited.ForEach(repairer.Open);
        var obstacle = FindObstacle(placement, awaited);
        _stableSinceTicks = obstacle is null ? _stableSinceTicks ?? turn.Now.Ticks : null;
        WaitReason = obstacle ?? (turn.Now.Since(_stableSinceTicks!.Value) < StableTime
            ? "The node has its data, and waits a moment for news of the others."
            : null);
        if (WaitReason is not null) return;
        _repairedRingByPeer.Clear();
        if (placement.IsStarting(turn.Self)) turn.Outbox.Add(new NodeSettled());
    }

    private string? FindObstacle(PlacementView placement, List<NodeId> awaited)
    {
        var peers = placement.LivePeers.ToList();
        if (placement.IsLeaving) return "The node is leaving.";
        if (FirstNameOf(peers, peer => placement.Find(peer)!.Meta.IsLeaving) is { } leaver) return $"Member {leaver} is still leaving.";
        if (!IsRingCurrent(placement)) return "The members have changed, and the ring has not followed yet.";
        if (placement.Withdrawn.Contains(placement.Self)) return "The node has no room for its data. Give it more memory or disk space.";
        if (initialSync.Count > 0) return $"The node is still copying {initialSync.Count} buckets.";
        if (awaited.Count > 0) return $"The node has not exchanged its data with member {placement.NameOf(awaited[0])} yet.";
        // A node whose network doesn't work yet considers all other members dead, and must not report that it is ready.
        if (peers.Count == 0 && placement.Map.Members.Length > 1)
            return "The node reaches no other member. Start one, or remove those that are gone.";
        if (FirstNameOf(peers, missingBuckets.ByMember.ContainsKey) is { } copier) return $"Member {copier} is still copying.";
        return readiness.IsReady ? null : "The node does not plan yet.";

        string? FirstNameOf(List<NodeId> members, Func<NodeId, bool> predicate) =>
            members.Where(predicate).Select(placement.NameOf).FirstOrDefault();
    }

    private static bool IsRingCurrent(PlacementView placement)
    {
        var wanted = placement.OtherHolders.Where(other => placement.Find(other)!.IsOnRing).Append(placement.Self);
        return wanted.Order().SequenceEqual(placement.Map.Members.ToArray().Select(static member => member.Id));
    }
}
