using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication;

/// <summary>
/// Whether a rollout may stop the next node, now that this one has started: it has exchanged its buckets with every member that is not
/// dead, on the present ring, and no member that is up leaves or copies. <see cref="InitialSync"/> cannot tell, since it gives up on a
/// silent member. Once settled, a node stays so.
/// </summary>
internal sealed class Settling(ReplicaCall call, Readiness readiness, InitialSync initialSync, LackedBuckets lacked, Repairer repairer)
{
    /// <summary>For so long nothing may be in the way: a member says that it copies only after a second of it.</summary>
    public static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(200);

    private readonly SortedDictionary<NodeId, ulong> _exchangedOnRing = [];
    private long _lookAt;
    private long? _calmSince;

    /// <summary>What it waits for, as a sentence; null once it is settled.</summary>
    public string? WhyNot { get; private set; } = "The node has not exchanged its data with the other members yet.";

    /// <summary>All that the peer held is here, and both were on that ring.</summary>
    public void OnExchanged(NodeId peer, ulong ring)
    {
        if (WhyNot is not null) _exchangedOnRing[peer] = ring;
    }

    /// <summary>Time has passed.</summary>
    public void Tend()
    {
        if (WhyNot is null || call.Now.Ticks < _lookAt) return;
        _lookAt = call.Now.After(LookPeriod);
        var placement = call.Placement;
        var awaited = placement.LivePeers.Where(peer => _exchangedOnRing.GetValueOrDefault(peer) != placement.Map.Fingerprint).ToList();
        if (call.Settings.HastensSettling) awaited.ForEach(repairer.Open);
        var obstacle = FindObstacle(placement, awaited);
        _calmSince = obstacle is null ? _calmSince ?? call.Now.Ticks : null;
        WhyNot = obstacle ?? (call.Now.Since(_calmSince!.Value) < CalmTime ? "The node has its data, and waits a moment for news of the others." : null);
        if (WhyNot is null) _exchangedOnRing.Clear();
    }

    private string? FindObstacle(Placement placement, List<NodeId> awaited)
    {
        var peers = placement.LivePeers.ToList();
        if (placement.IsLeaving) return "The node is leaving.";
        if (First(peers, peer => placement.Find(peer)!.Meta.IsLeaving) is { } leaver) return $"Member {leaver} is still leaving.";
        if (!IsRingCurrent(placement)) return "The members have changed, and the ring has not followed yet.";
        if (initialSync.Count > 0) return $"The node is still copying {initialSync.Count} buckets.";
        if (awaited.Count > 0) return $"The node has not exchanged its data with member {placement.NameOf(awaited[0])} yet.";
        // A node whose network does not work yet takes all others for dead.
        if (peers.Count == 0 && placement.Map.Members.Length > 1) return "The node reaches no other member. Start one, or remove those that are gone.";
        if (First(peers, lacked.All.ContainsKey) is { } copier) return $"Member {copier} is still copying.";
        return readiness.IsReady ? null : "The node does not plan yet.";

        string? First(List<NodeId> members, Func<NodeId, bool> isSo) => members.Where(isSo).Select(placement.NameOf).FirstOrDefault();
    }

    private static bool IsRingCurrent(Placement placement)
    {
        var wanted = placement.OtherHolders.Where(other => placement.Find(other)!.IsOnRing).Append(placement.Self);
        return wanted.Order().SequenceEqual(placement.Map.Members.ToArray().Select(static member => member.Id));
    }
}
