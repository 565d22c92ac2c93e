using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <content>Reports this node's counts, and adds those of other nodes. <c>LimitHandover</c> describes the protocol.</content>
internal sealed partial class LimitOwner
{
    private readonly InheritedPermits _inherited = new();

    // The leases that their workflow's current planner hasn't renewed since the view of the cluster last changed.
    private readonly HashSet<PermitLease> _unconfirmed = [];

    /// <summary>True if a request is waiting only because this node is a new owner of its limit.</summary>
    public bool AwaitsOwnership => _awaitingOwnership.Count > 0;

    public bool HasUnconfirmed => _unconfirmed.Count > 0 || !_inherited.IsEmpty;

    /// <summary>The permits and requests of this node's limits that may no longer be in use.</summary>
    public IEnumerable<IssuedPermit> Unconfirmed => _inherited.All.Select(static entry => entry.Permit)
        .Concat(_unconfirmed.Select(static lease => lease.Permit)).Where(permit => Owns(permit.Id.Key));

    /// <summary>Everything that this node counts against a limit, whether or not it owns the limit.</summary>
    public IEnumerable<CountedPermit> Counted
    {
        get
        {
            foreach (var lease in _limits.Values.SelectMany(static limit => limit.Holders))
            {
                yield return lease.IsChargedToRate
                    ? Start(lease.Ask.Id, lease.UntilTicks, lease.Ask.Max)
                    : Held(lease.Permit, lease.UntilTicks);
            }

            foreach (var entry in _inherited.All) yield return Held(entry.Permit, entry.UntilTicks);
            foreach (var start in _starts.Counts.SelectMany(static count => count.Starts.Values))
                yield return Start(start.Id, start.UntilTicks, start.Limit.Max);

            CountedPermit Start(PermitId id, long untilTicks, int max) => new(new(id, NodeId.None), Left(untilTicks), Math.Max(1, max));

            CountedPermit Held(IssuedPermit permit, long untilTicks) =>
                new(permit, Left(Math.Max(untilTicks, GraceUntilFor(permit.Planner))));

            TimeSpan Left(long untilTicks) => new(Math.Max(0, untilTicks - turn.Now.Ticks));
        }
    }

    /// <summary>Adds another node's counts to this node's.</summary>
    public void Inherit(NodeId from, LimitCounts counts)
    {
        Lease.Learn(counts);
        foreach (var counted in counts.Permits)
        {
            // The farewell of a planner has the final list of its permits.
            var (id, planner) = counted.Permit;
            var isOutdated = Lease.FarewellEpochOf(planner) is { } epoch && PermitTable.IsOfEpoch(id, epoch);
            if (counted.IsRateStart || !isOutdated) Inherit(from, counted);
        }
    }

    /// <summary>Replaces the permits and requests of a planner that is shutting down with those in its farewell.</summary>
    public void OnFarewell(NodeId from, LimitFarewell farewell)
    {
        var known = _limits.Values.SelectMany(static limit => limit.Leases.Values).Select(static lease => lease.Permit)
            .Concat(_inherited.All.Select(static entry => entry.Permit));
        OnEnded([.. known.Where(permit => permit.Planner == from && PermitTable.IsOfEpoch(permit.Id, farewell.Epoch))]);
        Inherit(from, farewell.Counts);
        Lease.OnFarewell(from, farewell);
    }

    /// <summary>Removes permits and requests that are no longer in use. A start under a rate limit keeps counting.</summary>
    public void OnEnded(IReadOnlyList<IssuedPermit> permits)
    {
        foreach (var (id, planner) in permits)
        {
            RemoveInherited(id, planner);
            if (FindLease(id) is { IsChargedToRate: false } lease && lease.Planner == planner) Discard(lease);
        }
    }

    /// <inheritdoc cref="LimitOwnerLease.OnCountsComplete"/>
    public void OnCountsComplete(ulong view)
    {
        Lease.OnCountsComplete(view);
        RefreshGrantTimes();
    }

    /// <summary>Stops granting permits permanently.</summary>
    public void Retire()
    {
        Lease.IsRetired = true;
        RefreshGrantTimes();
    }

    private void Inherit(NodeId from, CountedPermit counted)
    {
        var (id, planner) = counted.Permit;
        if (_starts.Contains(id) || (counted.IsRateStart && TryAddStart(from, id, counted.RateMax, counted.Left))) return;
        if (FindLease(id) is not { } lease || lease.Planner != planner)
        {
            _inherited.Add(counted.Permit, turn.Now.After(counted.Left));
        }
        else if (!lease.IsChargedToRate)
        {
            lease.UntilTicks = Math.Max(lease.UntilTicks, turn.Now.After(counted.Left));
            _changed.Add(lease.Limit);
            Grant(lease);
        }
    }

    // An inherited permit expires like a lease.
    private void ExpireInherited()
    {
        if (_inherited.IsEmpty) return;
        foreach (var entry in _inherited.All.Where(entry => entry.UntilTicks <= turn.Now.Ticks).ToList())
        {
            var (id, planner) = entry.Permit;
            entry.UntilTicks = GraceUntilFor(planner);
            if (entry.UntilTicks > turn.Now.Ticks) continue;
            RemoveInherited(id, planner);
            if (id.Key.Period > TimeSpan.Zero && Owns(id.Key)) TryAddStart(turn.Self, id, _starts.Find(id.Key)?.Max ?? 1, id.Key.Period);
        }
    }

    private bool RemoveInherited(PermitId id, NodeId? planner)
    {
        if (!_inherited.Remove(id, planner)) return false;
        if (_limits.TryGetValue(id.Key, out var limit)) _changed.Add(limit);
        return true;
    }
}
