using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Remembers the buckets for which <see cref="InitialSync"/> stopped waiting before a live member had responded, for example because
/// the link broke. That member may have workflows that this node lacks, so a list must not present such a bucket as complete.
/// </summary>
internal sealed class SilentMemberTracker(TurnContext turn)
{
    // Each entry ends when the member has delivered its buckets, is down, or has been silent for `Readiness.SlowMemberTimeout`.
    private readonly SortedDictionary<NodeId, (BucketSet Buckets, long DeadlineTicks)> _byMember = [];

    /// <summary>Returns true if a silent member has yet to deliver the bucket.</summary>
    public bool Awaits(int bucket)
    {
        // A list asks this for every bucket, so the usual case must not allocate.
        if (_byMember.Count == 0) return false;
        foreach (var entry in _byMember.Values)
        {
            if (entry.Buckets.Contains(bucket)) return true;
        }

        return false;
    }

    public void Add(NodeId member, BucketSet buckets)
    {
        var all = _byMember.TryGetValue(member, out var entry) ? entry.Buckets : new BucketSet();
        foreach (var bucket in buckets.Members) all.Add(bucket);
        _byMember[member] = (all, turn.Now.After(Readiness.SlowMemberTimeout));
    }

    /// <summary>Restarts the timeout of a member that has begun to respond.</summary>
    public void OnResponse(NodeId member)
    {
        if (_byMember.TryGetValue(member, out var entry)) _byMember[member] = (entry.Buckets, turn.Now.After(Readiness.SlowMemberTimeout));
    }

    public void OnDelivered(NodeId member, IEnumerable<int> buckets)
    {
        if (!_byMember.TryGetValue(member, out var entry)) return;
        foreach (var bucket in buckets) entry.Buckets.Remove(bucket);
        if (entry.Buckets.IsEmpty) _byMember.Remove(member);
    }

    public void Remove(NodeId member) => _byMember.Remove(member);

    /// <summary>Forgets the members that are down or have timed out.</summary>
    public void Expire()
    {
        if (_byMember.Count == 0) return;
        foreach (var (member, entry) in _byMember.ToList())
        {
            if (turn.Placement.IsDown(member) || turn.Now.Ticks >= entry.DeadlineTicks) _byMember.Remove(member);
        }
    }
}
