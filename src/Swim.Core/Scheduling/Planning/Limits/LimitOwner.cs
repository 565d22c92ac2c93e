using System.Runtime.CompilerServices;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The owner's side of concurrency and rate limits: it grants the permits of the limits that hash to this node. A permit is a lease, which
/// expires unless its planner renews it. A rate limit works like a concurrency limit whose permits stay in use for one period after each
/// start. If that period is long, the start moves from its lease to the <c>RateStartLedger</c>, which is stored and copied.
/// <c>LimitGate</c> describes the protocol. Design: docs/internals/execution.md.
/// </summary>
internal sealed partial class LimitOwner(TurnContext turn)
{
    private static readonly TimeSpan IdleExpiry = TimeSpan.FromMinutes(10);

    private readonly Dictionary<LimitKey, OwnedLimit> _limits = [];
    private readonly KeyedQueue<PermitLease, OwnedLimit> _waiting = new(turn.Settings.Aging, static limit => limit.Key.ToString());
    private readonly PriorityQueue<StrongBox<PermitLease?>, long> _expiries = new();
    private readonly Dictionary<LimitKey, AdaptiveLimit> _adaptiveLimits = [];
    private readonly HashSet<OwnedLimit> _changed = [];

    // The limits that have waiting requests, but for which this node is too new an owner to grant permits. They are checked on each tick.
    private readonly HashSet<OwnedLimit> _awaitingOwnership = [];
    private readonly HashSet<PermitLease> _pendingReplies = [];
    private readonly RateStartLedger _starts = new();
    private readonly List<(NodeId To, PermitAnswer Answer)> _confirmedStarts = [];
    private long _nextExpiryScanTicks;

    public LimitOwnerLease Lease { get; } = new(turn);

    /// <summary>The earliest time at which a rate limit with waiting tasks has capacity again.</summary>
    public long NextRateTicks => _limits.Values.Where(static limit => limit.Leases.Count > limit.Holders.Count)
        .SelectMany(limit => limit.Holders.Where(static lease => lease.IsChargedToRate).Select(static lease => lease.UntilTicks)
            .Concat(_starts.Find(limit.Key)?.Starts.Values.Select(static start => start.UntilTicks) ?? []))
        .DefaultIfEmpty(long.MaxValue).Min();

    private RateStartCopier Copier => field ??= new(turn, _starts);

    private RateStartSaver Saver => field ??= new(turn, _starts);

    /// <summary>Restores the starts in a <see cref="RateStartFile"/>, before the first turn. Returns false if any are unreadable.</summary>
    public bool RestoreStarts(Now now, ReadOnlyMemory<byte> content) => Saver.Restore(now, content);

    public void OnRequests(NodeId planner, PermitAsks requests)
    {
        UpdateOwnership();
        foreach (var request in requests.Asks)
        {
            if (TryRecordStart(planner, request, requests.SentTicks)) continue;
            if (request.Step == PermitStep.Release) RemoveInherited(request.Id, planner);
            if (LeaseOf(planner, request) is { } lease) Renew(lease, request, requests.SentTicks);
        }
    }

    /// <summary>Handles another node's confirmation of the starts that this node has copied to it.</summary>
    public void OnAnswers(NodeId from, PermitAnswers answers) => Copier.OnAnswers(from, answers);

    /// <summary>Returns the state of each limit in a namespace that tasks hold or wait for.</summary>
    public IEnumerable<LimitLook> SnapshotsIn(string @namespace)
    {
        var leased =
            from limit in _limits.Values
            where limit.Key.Namespace == @namespace && limit.Leases.Count > 0
            let configuredMax = limit.Leases.Values.First().Ask.Max
            let allowed = _adaptiveLimits.GetValueOrDefault(limit.Key)?.CappedAt(configuredMax) ?? configuredMax
            let name = limit.Leases.Values.Select(static lease => lease.Ask.MaskedKey)
                .FirstOrDefault(static masked => masked.Length > 0, limit.Key.Name)
            select new LimitLook(name, limit.Key.Period, allowed, UsageOf(limit), limit.Leases.Count - limit.Holders.Count);
        return leased.Concat(
            from count in _starts.Counts
            where count.Key.Namespace == @namespace && _limits.GetValueOrDefault(count.Key) is not { Leases.Count: > 0 } && Owns(count.Key)
            let name = count.ShownKey ?? LimitText.WithoutValue(count.Key.Name)
            select new LimitLook(name, count.Key.Period, count.Max, count.Starts.Count, 0));
    }

    /// <summary>Ages the waiting requests, and removes the adaptive limits that have been idle.</summary>
    public void OnTick()
    {
        _waiting.Age(turn.Now.WallMs);
        Copier.OnTick();
        ExpireInherited();
        _changed.UnionWith(_awaitingOwnership);
        _awaitingOwnership.Clear();
        if (_adaptiveLimits.Count == 0 || turn.Now.Ticks < _nextExpiryScanTicks) return;
        _nextExpiryScanTicks = turn.Now.After(IdleExpiry / 10);
        foreach (var (key, adaptive) in _adaptiveLimits)
        {
            if (turn.Now.Since(adaptive.LastUsedTicks) >= IdleExpiry && !_limits.ContainsKey(key)) _adaptiveLimits.Remove(key);
        }
    }

    /// <summary>Expires leases, grants the permits for which there is capacity, and sends the replies.</summary>
    public void Flush()
    {
        UpdateOwnership();
        while (_expiries.TryPeek(out _, out var ticks) && ticks <= turn.Now.Ticks) Expire(_expiries.Dequeue().Value);
        FlushStarts();
        if (_changed.Count == 0) return;
        foreach (var limit in _changed.ToList()) Reevaluate(limit);
        foreach (var leases in _pendingReplies.GroupBy(static lease => lease.Planner))
        {
            foreach (var part in leases.Select(ReplyFor).Chunk(PermitAsks.CountMax)) turn.Send(leases.Key, new PermitAnswers(part));
        }

        _changed.Clear();
        _pendingReplies.Clear();
    }

    /// <summary>
    /// Applies a change of the members. A limit that has moved to another owner is kept until its leases expire, because that owner may
    /// ask for them, and the limit may move back.
    /// </summary>
    public void UpdateOwnership()
    {
        if (!Lease.Update()) return;
        RefreshGrantTimes();
        _unconfirmed.UnionWith(_limits.Values.SelectMany(static limit => limit.Leases.Values)
            .Where(static lease => !lease.IsChargedToRate));
        Copier.OnPlacementChanged();
    }

    private void FlushStarts()
    {
        while (_starts.TakeExpired(turn.Now) is { } key)
        {
            if (_limits.TryGetValue(key, out var limit)) _changed.Add(limit);
        }

        Saver.Flush();
        if (_confirmedStarts.Count == 0) return;
        foreach (var answers in _confirmedStarts.GroupBy(static start => start.To, static start => start.Answer))
        {
            foreach (var part in answers.Chunk(PermitAsks.CountMax)) turn.Send(answers.Key, new PermitAnswers(part));
        }

        _confirmedStarts.Clear();
    }

    // Returns true if the request needs no lease, because the ledger counts its start. Any node records a start, whether or not it owns the
    // limit.
    private bool TryRecordStart(NodeId from, PermitAsk request, long sentTicks)
    {
        if (RateStartLedger.Keeps(request))
        {
            if (!_starts.Contains(request.Id) && !TryAddStart(from, request.Id, request.Max, request.Left) && Owns(request.Id.Key))
                return false;
            if (FindLease(request.Id) is { } lease) Discard(lease);
            RecordShownKey(request);
        }
        else if (!_starts.Contains(request.Id))
        {
            return false;
        }

        // A request that was overtaken by the report of its start must not be granted again.
        if (request.Step == PermitStep.Hold)
            _confirmedStarts.Add((from, new PermitAnswer(request.Id, PermitVerdict.Granted, sentTicks, "")));
        return true;
    }

    // A key stays masked for as long as it has starts, even if a run without marks uses it too.
    private void RecordShownKey(PermitAsk request)
    {
        if (_starts.Find(request.Id.Key) is { } count)
            count.ShownKey = request.MaskedKey.Length > 0 ? request.MaskedKey : count.ShownKey ?? count.Key.Name;
    }

    // Counts a start in the ledger instead of its permit. Returns false if the ledger has the start already, or is full.
    private bool TryAddStart(NodeId from, PermitId id, int max, TimeSpan left)
    {
        if (_starts.TryAdd(turn.Now, id, max, left) is not { } start) return false;
        if (RateStartLedger.IsLong(id.Key))
        {
            Saver.OnAdded(start);
            Copier.OnAdded(start, from);
        }

        RemoveInherited(id, planner: null);
        if (FindLease(id) is { } lease) Discard(lease);
        return true;
    }

    private PermitLease? FindLease(PermitId id) =>
        _limits.GetValueOrDefault(id.Key)?.Leases.GetValueOrDefault(id.Attempt) is { } lease && lease.Ask.Id == id ? lease : null;

    private bool Owns(LimitKey key) => key.OwnerIn(turn.Placement) == turn.Self;

    private int UsageOf(OwnedLimit limit) => limit.Holders.Count + _starts.CountOf(limit.Key) + _inherited.CountOf(limit.Key);

    private string DescribeUsage(OwnedLimit limit) => _starts.CountOf(limit.Key) > 0
        ? $"Attempts in the last period: {UsageOf(limit)}."
        : limit.Holders.Count == 0 && _inherited.CountOf(limit.Key) > 0 ? "Its previous owner has granted all permits."
        : limit.DescribeHolders();

    private void RefreshGrantTimes()
    {
        foreach (var limit in _limits.Values) limit.GrantsFrom = Lease.GrantsFrom(limit.Key);
        _changed.UnionWith(_limits.Values);
    }

    // Returns the lease that a request creates or renews. Returns null if the request is a release, is outdated, or another planner has the
    // permit.
    private PermitLease? LeaseOf(NodeId planner, PermitAsk request)
    {
        if (request.Step == PermitStep.Release && !_limits.ContainsKey(request.Id.Key)) return null;
        var limit = GetOrAddLimit(request.Id.Key);
        if (limit.Leases.GetValueOrDefault(request.Id.Attempt) is { } existing)
        {
            if (existing.Planner == planner && existing.Ask.Id == request.Id && request.Step != PermitStep.Release) return existing;
            if (!Replaces(planner, request, existing)) return null;
            if (existing is { Ask.IsAdaptive: true, IsGranted: true })
                AdaptiveLimitOf(limit).Learn(request.End, existing.Era, limit.Holders.Count, existing.Ask.Max);
            Discard(existing);
        }

        return request.Step == PermitStep.Release ? null : Add(new PermitLease(limit, planner, request));
    }

    // Returns true if the request takes the place of the attempt's existing lease. Within one planner, the later ticket wins. Another
    // planner, as after a takeover, replaces a lease by reporting a start, or by wanting a permit that is ungranted or only counts toward a
    // rate. The attempt is then charged only once, because only one of the two claims wins.
    private static bool Replaces(NodeId planner, PermitAsk request, PermitLease existing) => existing.Planner == planner
        ? request.Id.Ticket >= existing.Ask.Id.Ticket
        : request.Step == PermitStep.Hold || (request.Step == PermitStep.Want && (!existing.IsGranted || existing.IsChargedToRate));

    private OwnedLimit GetOrAddLimit(LimitKey key)
    {
        if (!_limits.TryGetValue(key, out var limit))
            _limits[key] = limit = new OwnedLimit(key) { GrantsFrom = Lease.GrantsFrom(key) };
        _changed.Add(limit);
        return limit;
    }

    private PermitLease Add(PermitLease lease)
    {
        // A request that cancels a running task goes first, so that it gets the permit that the cancelled task releases.
        _waiting.Enter(lease, lease.Limit, lease.Ask.OnLimit == OnLimit.CancelRunning ? new(Priority.Critical, 0) : lease.Ask.Precedence);
        if (lease.Ask.OnLimit != OnLimit.Queue) lease.Limit.CancellingRequests.Add(lease);
        _expiries.Enqueue(lease.ExpiryHandle, turn.Now.After(turn.Settings.Lease));
        return lease.Limit.Leases[lease.Ask.Id.Attempt] = lease;
    }

    private void Renew(PermitLease lease, PermitAsk request, long sentTicks)
    {
        if (sentTicks < lease.RequestSentTicks) return;
        (lease.RequestSentTicks, lease.UntilTicks, lease.IsChargedToRate) = (sentTicks, turn.Now.After(turn.Settings.Lease), false);
        _pendingReplies.Add(lease);
        if (turn.Placement.PlannerOf(Buckets.BucketOf(request.Id.Attempt.Workflow.Place)) == lease.Planner) _unconfirmed.Remove(lease);
        else _unconfirmed.Add(lease);

        // An attempt that is already running counts even if that exceeds the limit. A previous owner's permit has been counted all along.
        var isHeld = request.Step == PermitStep.Hold;
        if (RemoveInherited(request.Id, isHeld ? null : lease.Planner) || isHeld) Grant(lease);

        // `Left` is how much longer a started attempt counts against a rate limit.
        if (request.Left > TimeSpan.Zero) ChargeRate(lease, request.Left);
    }

    private void ChargeRate(PermitLease lease, TimeSpan time)
    {
        lease.IsChargedToRate = true;
        _unconfirmed.Remove(lease);
        _expiries.Enqueue(lease.ExpiryHandle, lease.UntilTicks = turn.Now.After(time));
    }

    private void Expire(PermitLease? lease)
    {
        if (lease is not { IsOpen: true }) return;
        if (lease is { IsChargedToRate: false, IsGranted: true })
            lease.UntilTicks = Math.Max(lease.UntilTicks, GraceUntilFor(lease.Planner));
        if (lease.UntilTicks > turn.Now.Ticks) _expiries.Enqueue(lease.ExpiryHandle, lease.UntilTicks);
        // The attempt may have started without the owner hearing of it, so it is charged against the rate limit.
        else if (lease is { IsChargedToRate: false, IsGranted: true, Limit: { Key.Period.Ticks: > 0, GrantsFrom: not null } })
            ChargeRate(lease, lease.Limit.Key.Period);
        else Remove(lease);
    }

    // A lease is extended while its planner is only suspected, because no other planner takes over yet and its attempts keep running. It is
    // also extended while this node may have missed renewals.
    private long GraceUntilFor(NodeId planner) =>
        turn.Placement.Find(planner)?.State == MemberState.Suspect ? turn.Now.After(turn.Settings.Lease) : Lease.RecoveryUntilTicks;

    private void Reevaluate(OwnedLimit limit)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                limit.Holders.Count + limit.CancellingRequests.Count <= limit.Leases.Count,
                "every holder and every waiting request has its own lease");
        }

        if (turn.Now.Ticks >= limit.GrantsFrom) GrantWaiting(limit);
        else if (limit.GrantsFrom is not null && _waiting.FirstOf(limit) is not null) _awaitingOwnership.Add(limit);
        if (limit.Leases.Count == 0 && _limits.GetValueOrDefault(limit.Key) == limit) _limits.Remove(limit.Key);
    }

    private void GrantWaiting(OwnedLimit limit)
    {
        while (_waiting.FirstOf(limit) is { } next && UsageOf(limit) < MaxFor(next))
        {
            if (Assertions.Enabled)
                Assertions.Check(limit.Key.OwnerIn(turn.Placement) == turn.Self, "only the owner of a limit grants its permits");
            _waiting.Serve(next);
            Grant(next);
            if (Assertions.Enabled)
                Assertions.Check(limit.Holders.Count <= next.Ask.Max, "the permits that are granted never exceed the limit");
        }

        // An inherited permit may already have been released, so no task is cancelled because of it.
        if (limit.CancellingRequests.Count == 0 || _inherited.CountOf(limit.Key) > 0) return;
        foreach (var lease in limit.CancellingRequests.Where(static lease => lease.Ask.OnLimit == OnLimit.CancelNew)) Cancel(lease, null);
        if (limit.CancellingRequests.Count == 0) return;
        foreach (var lease in limit.FindDisplaced(out var newest)) Cancel(lease, $"It is {LimitText.NameOf(newest.Ask)}.");
    }

    private int MaxFor(PermitLease lease) => lease.Ask.IsAdaptive ? AdaptiveLimitOf(lease.Limit).CappedAt(lease.Ask.Max) : lease.Ask.Max;

    private AdaptiveLimit AdaptiveLimitOf(OwnedLimit limit)
    {
        var adaptive = _adaptiveLimits.GetValueOrDefault(limit.Key) ?? (_adaptiveLimits[limit.Key] = new AdaptiveLimit());
        adaptive.LastUsedTicks = turn.Now.Ticks;
        return adaptive;
    }

    private void Grant(PermitLease lease)
    {
        _waiting.Leave(lease);
        lease.Limit.CancellingRequests.Remove(lease);
        if (lease.Limit.Holders.Add(lease) && lease.Ask.IsAdaptive) lease.Era = AdaptiveLimitOf(lease.Limit).Era;
        _pendingReplies.Add(lease);
    }

    // Rejects a waiting request, or revokes a granted permit. A holder keeps its permit until its attempt has stopped.
    private void Cancel(PermitLease lease, string? revokedFor)
    {
        lease.RevokedFor = revokedFor;
        _pendingReplies.Add(lease);
        if (!lease.IsGranted) Remove(lease);
    }

    // Removes a lease without a reply to its planner.
    private void Discard(PermitLease lease)
    {
        Remove(lease);
        _pendingReplies.Remove(lease);
    }

    private void Remove(PermitLease lease)
    {
        _unconfirmed.Remove(lease);
        _waiting.Leave(lease);
        lease.Limit.Leases.Remove(lease.Ask.Id.Attempt);
        lease.Limit.Holders.Remove(lease);
        lease.Limit.CancellingRequests.Remove(lease);
        lease.ExpiryHandle.Value = null;
        _changed.Add(lease.Limit);
    }

    private PermitAnswer ReplyFor(PermitLease lease)
    {
        var (verdict, reason) = lease switch
        {
            { RevokedFor: { } newer } => (PermitVerdict.Revoked, newer),
            { IsGranted: true } => (PermitVerdict.Granted, ""),
            { IsOpen: false } => (PermitVerdict.Refused, lease.Limit.DescribeHolders()),
            { Ask.IsAdaptive: true } when turn.Now.Ticks >= lease.Limit.GrantsFrom =>
                (PermitVerdict.Waiting, $"It has learned {MaxFor(lease)}. {lease.Limit.DescribeHolders()}"),
            _ when turn.Now.Ticks >= lease.Limit.GrantsFrom => (PermitVerdict.Waiting, DescribeUsage(lease.Limit)),
            _ => (PermitVerdict.Waiting, $"Its owner {turn.Placement.NameOf(turn.Self)} is new, and first listens for who holds it."),
        };
        return new PermitAnswer(lease.Ask.Id, verdict, lease.RequestSentTicks, reason);
    }
}
