using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Announces the buckets that the sender owns but hasn't finished copying, so that the next owner plans them. It is sent every second.
/// </summary>
public sealed record BucketsLacked(BucketSet Buckets) : PeerMessage
{
    /// <summary>The lowest language level of nodes that understand this message.</summary>
    public const int Level = 3;

    internal static WireForm<BucketsLacked> Form =>
        new(1, static (ref to, lacked) => to.Write(lacked.Buckets.Bytes), static (ref from) => new(from.ReadBuckets()));
}

/// <summary>
/// Announces which buckets this node is still copying, and tracks the same announcements from its peers. <c>Placement</c> uses them to let
/// another owner plan those buckets. Copying a long history takes minutes, during which the buckets would otherwise have no planner. See
/// "Joining" in docs/internals/history.md.
/// </summary>
internal sealed class LackedBuckets(ReplicaCall call, InitialSync initialSync)
{
    // This is also how long a copy must have taken before it is first announced.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(5);

    // So that two nodes don't plan at once, this node gives a bucket up immediately, but waits this long to take it back.
    private static readonly TimeSpan OwnDelay = TimeSpan.FromMilliseconds(300);

    private readonly SortedDictionary<NodeId, long> _untilTicks = [];
    private (BucketSet Buckets, long DueTicks)? _own;
    private long? _tellTicks;
    private bool _hasTold;

    /// <summary>
    /// The missing buckets of each member, including this node. Every change creates a new dictionary, so callers can compare by reference.
    /// </summary>
    public IReadOnlyDictionary<NodeId, BucketSet> All { get; private set; } = Placement.NoneLacking;

    /// <summary>Sets the buckets that a member is missing. Returns true if that has changed <see cref="All"/>.</summary>
    public bool OnTold(NodeId member, BucketSet buckets)
    {
        if (buckets.IsEmpty) _untilTicks.Remove(member);
        else _untilTicks[member] = call.Now.After(Life);
        if (All.TryGetValue(member, out var known) ? known.Bytes.SequenceEqual(buckets.Bytes) : buckets.IsEmpty) return false;
        var all = All.Where(one => one.Key != member).ToDictionary();
        if (!buckets.IsEmpty) all[member] = buckets;
        All = all.Count == 0 ? Placement.NoneLacking : all;
        return true;
    }

    /// <summary>
    /// Retracts what this node may have announced before a restart. Call it before opening an exchange with these peers, so that they have
    /// stopped planning its buckets when they answer.
    /// </summary>
    public void Retract(IEnumerable<NodeId> peers)
    {
        if (call.Settings.Sealing is not null && !_hasTold) Send(peers, new BucketsLacked(new BucketSet()));
    }

    /// <summary>
    /// Sends this node's announcement when it is due, and expires old announcements. Returns true if <see cref="All"/> has changed.
    /// </summary>
    public bool Tend()
    {
        var hasChanged = false;
        if (_own is var (buckets, dueTicks) && dueTicks <= call.Now.Ticks)
        {
            hasChanged = OnTold(call.Self, buckets);
            _own = null;
        }

        if (call.Settings.Sealing is not null) hasChanged |= Tell();
        if (_untilTicks.Count == 0) return hasChanged;
        foreach (var (member, _) in _untilTicks.Where(one => one.Value <= call.Now.Ticks).ToList())
            hasChanged |= OnTold(member, new BucketSet());
        return hasChanged;
    }

    /// <summary>Announces the missing buckets if that is due. Returns true if <see cref="All"/> has changed.</summary>
    private bool Tell()
    {
        if (initialSync.Count == 0 && !_hasTold)
        {
            _tellTicks = null;
            return false;
        }

        if (call.Now.Ticks < (_tellTicks ??= call.Now.After(Period))) return false;
        var lacked = new BucketsLacked(initialSync.UnderWay);
        Send(call.Placement.LivePeers, lacked);
        _tellTicks = call.Now.After(Period);
        _own = (lacked.Buckets, call.Now.After(OwnDelay));
        _hasTold = !lacked.Buckets.IsEmpty;
        return GiveUp(lacked.Buckets);
    }

    private void Send(IEnumerable<NodeId> peers, BucketsLacked lacked)
    {
        foreach (var peer in peers.Where(peer => call.Placement.LevelOf(peer) >= BucketsLacked.Level)) call.Send(peer, lacked);
    }

    /// <summary>Adds buckets to those that this node doesn't plan, even if their copy completes a moment later.</summary>
    private bool GiveUp(BucketSet buckets)
    {
        var givenUp = All.GetValueOrDefault(call.Self)?.Clone() ?? new BucketSet();
        foreach (var bucket in buckets.Members) givenUp.Add(bucket);
        return OnTold(call.Self, givenUp);
    }
}
