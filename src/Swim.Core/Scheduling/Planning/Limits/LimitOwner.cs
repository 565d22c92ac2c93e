using System.Runtime.CompilerServices;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// The owner's side of concurrency and rate limits: it grants the permits of the limits that hash to this node. A permit is a lease, which
/// expires unless its planner renews it, and nothing is stored. A rate limit works like a concurrency limit whose permits stay in use for
/// one period after each start. <c>LimitGate</c> describes the protocol. Design: docs/internals/execution.md.
/// </summary>
internal sealed class LimitOwner(ReplicaCall call)
{
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);

    private readonly Dictionary<LimitKey, OwnedLimit> _limits = [];
    private readonly KeyQueue<PermitLease, OwnedLimit> _waiting = new(call.Settings.Aging, static limit => limit.Key.ToString());
    private readonly PriorityQueue<StrongBox<PermitLease?>, long> _expiries = new();
    private readonly Dictionary<LimitKey, LearnedLimit> _learned = [];
    private readonly Tenure _tenure = new(call);
    private readonly HashSet<OwnedLimit> _changed = [];

    // The limits that have waiting requests, but for which this node is too new an owner to grant permits. They are checked on each tick.
    private readonly HashSet<OwnedLimit> _quiet = [];
    private readonly HashSet<PermitLease> _toAnswer = [];
    private long _forgetTicks;

    /// <summary>The earliest time at which a rate limit with waiting tasks has capacity again.</summary>
    public long NextRateTicks => _limits.Values.Where(static limit => limit.Leases.Count > limit.Holders.Count)
        .SelectMany(static limit => limit.Holders).Where(static lease => lease.IsSpent).Select(static lease => lease.UntilTicks)
        .DefaultIfEmpty(long.MaxValue).Min();

    public void OnAsks(NodeId planner, PermitAsks asks)
    {
        FollowOwners();
        foreach (var ask in asks.Asks)
        {
            if (LeaseOf(planner, ask) is { } lease) Renew(lease, ask, asks.SentTicks);
        }
    }

    /// <summary>Returns the state of each limit in a namespace that tasks hold or wait for.</summary>
    public IEnumerable<LimitLook> In(string @namespace) =>
        from limit in _limits.Values
        where limit.Key.Namespace == @namespace && limit.Leases.Count > 0
        let most = limit.Leases.Values.First().Ask.Max
        let allowed = _learned.GetValueOrDefault(limit.Key)?.Within(most) ?? most
        select new LimitLook(limit.Key.Name, limit.Key.Period, allowed, limit.Holders.Count, limit.Leases.Count - limit.Holders.Count);

    /// <summary>Ages the waiting requests, and removes the adaptive limits that have been idle.</summary>
    public void Tend()
    {
        _waiting.Age(call.Now.WallMs);
        _changed.UnionWith(_quiet);
        _quiet.Clear();
        if (_learned.Count == 0 || call.Now.Ticks < _forgetTicks) return;
        _forgetTicks = call.Now.After(ForgetAfter / 10);
        foreach (var (key, learned) in _learned)
        {
            if (call.Now.Since(learned.UsedTicks) >= ForgetAfter && !_limits.ContainsKey(key)) _learned.Remove(key);
        }
    }

    /// <summary>Expires leases, grants the permits for which there is capacity, and sends the replies.</summary>
    public void Tell()
    {
        FollowOwners();
        while (_expiries.TryPeek(out _, out var ticks) && ticks <= call.Now.Ticks) Expire(_expiries.Dequeue().Value);
        if (_changed.Count == 0) return;
        foreach (var limit in _changed.ToList()) Settle(limit);
        foreach (var leases in _toAnswer.GroupBy(static lease => lease.Planner))
        {
            foreach (var part in leases.Select(AnswerTo).Chunk(PermitAsks.CountMax)) call.Send(leases.Key, new PermitAnswers(part));
        }

        _changed.Clear();
        _toAnswer.Clear();
    }

    // A limit that has moved to another owner is kept until its leases expire, because it may move back.
    private void FollowOwners()
    {
        if (!_tenure.Follow()) return;
        foreach (var limit in _limits.Values) limit.GrantsFrom = _tenure.GrantsFrom(limit.Key);
        _changed.UnionWith(_limits.Values);
    }

    // Returns the lease that a request creates or renews. Returns null if the request is a release, is outdated, or another planner has the
    // permit.
    private PermitLease? LeaseOf(NodeId planner, PermitAsk ask)
    {
        if (ask.Step == PermitStep.Release && !_limits.ContainsKey(ask.Id.Key)) return null;
        var limit = Open(ask.Id.Key);
        if (limit.Leases.GetValueOrDefault(ask.Id.Attempt) is { } known)
        {
            if (known.Planner == planner && known.Ask.Id == ask.Id && ask.Step != PermitStep.Release) return known;
            if (!Replaces(planner, ask, known)) return null;
            if (known is { Ask.IsAdaptive: true, IsGranted: true })
                LearnedOf(limit).Learn(ask.End, known.Era, limit.Holders.Count, known.Ask.Max);
            Remove(known);
            _toAnswer.Remove(known);
        }

        return ask.Step == PermitStep.Release ? null : Add(new PermitLease(limit, planner, ask));
    }

    // If another planner was already granted a start of the same attempt, it is charged only once, because only one of the two claims wins.
    private static bool Replaces(NodeId planner, PermitAsk ask, PermitLease known) => known.Planner == planner
        ? ask.Id.Ticket >= known.Ask.Id.Ticket
        : ask.Step == PermitStep.Hold || (ask.Step == PermitStep.Want && (!known.IsGranted || known.IsSpent));

    private OwnedLimit Open(LimitKey key)
    {
        if (!_limits.TryGetValue(key, out var limit)) _limits[key] = limit = new OwnedLimit(key) { GrantsFrom = _tenure.GrantsFrom(key) };
        _changed.Add(limit);
        return limit;
    }

    private PermitLease Add(PermitLease lease)
    {
        // A request that cancels a running task goes first, so that it gets the permit that the cancelled task releases.
        _waiting.Enter(lease, lease.Limit, lease.Ask.OnLimit == OnLimit.CancelRunning ? new(Priority.Critical, 0) : lease.Ask.Precedence);
        if (lease.Ask.OnLimit != OnLimit.Queue) lease.Limit.Impatient.Add(lease);
        _expiries.Enqueue(lease.Handle, call.Now.After(call.Settings.Lease));
        return lease.Limit.Leases[lease.Ask.Id.Attempt] = lease;
    }

    private void Renew(PermitLease lease, PermitAsk ask, long askedTicks)
    {
        if (askedTicks < lease.AskedTicks) return;
        (lease.AskedTicks, lease.UntilTicks, lease.IsSpent) = (askedTicks, call.Now.After(call.Settings.Lease), false);
        _toAnswer.Add(lease);

        // The attempt is already running, so it counts even if that exceeds the limit.
        if (ask.Step == PermitStep.Hold) Grant(lease);
        if (ask.Left > TimeSpan.Zero) Spend(lease, ask.Left);
    }

    private void Spend(PermitLease lease, TimeSpan time)
    {
        lease.IsSpent = true;
        _expiries.Enqueue(lease.Handle, lease.UntilTicks = call.Now.After(time));
    }

    private void Expire(PermitLease? lease)
    {
        if (lease is not { IsOpen: true }) return;
        if (lease is { IsSpent: false, IsGranted: true }) lease.UntilTicks = Math.Max(lease.UntilTicks, RespiteOf(lease.Planner));
        if (lease.UntilTicks > call.Now.Ticks) _expiries.Enqueue(lease.Handle, lease.UntilTicks);
        // The attempt may have started without this node hearing of it, so it is charged against the rate limit.
        else if (lease is { IsSpent: false, IsGranted: true, Limit.Key.Period.Ticks: > 0 }) Spend(lease, lease.Limit.Key.Period);
        else Remove(lease);
    }

    // A lease is extended while its planner is only suspected, because no other planner takes over yet and its attempts keep running. It is
    // also extended while this node may have missed renewals.
    private long RespiteOf(NodeId planner) =>
        call.Placement.Find(planner)?.State == MemberState.Suspect ? call.Now.After(call.Settings.Lease) : _tenure.DeafUntilTicks;

    private void Settle(OwnedLimit limit)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                limit.Holders.Count + limit.Impatient.Count <= limit.Leases.Count,
                "every holder and every waiting request has its own lease");
        }
        if (call.Now.Ticks >= limit.GrantsFrom) Decide(limit);
        else if (limit.GrantsFrom is not null && _waiting.FirstOf(limit) is not null) _quiet.Add(limit);
        if (limit.Leases.Count == 0 && _limits.GetValueOrDefault(limit.Key) == limit) _limits.Remove(limit.Key);
    }

    private void Decide(OwnedLimit limit)
    {
        while (_waiting.FirstOf(limit) is { } next && limit.Holders.Count < MaxFor(next))
        {
            if (Assertions.Enabled)
                Assertions.Check(limit.Key.OwnerIn(call.Placement) == call.Self, "only the owner of a limit grants its permits");
            _waiting.Serve(next);
            Grant(next);
            if (Assertions.Enabled)
                Assertions.Check(limit.Holders.Count <= next.Ask.Max, "the permits that are granted never exceed the limit");
        }

        if (limit.Impatient.Count == 0) return;
        foreach (var lease in limit.Impatient.Where(static lease => lease.Ask.OnLimit == OnLimit.CancelNew)) Cancel(lease, null);
        if (limit.Impatient.Count == 0) return;
        foreach (var lease in limit.Displaced(out var newest)) Cancel(lease, $"It is {LimitWords.NameOf(newest.Ask)}.");
    }

    private int MaxFor(PermitLease lease) => lease.Ask.IsAdaptive ? LearnedOf(lease.Limit).Within(lease.Ask.Max) : lease.Ask.Max;

    private LearnedLimit LearnedOf(OwnedLimit limit)
    {
        var learned = _learned.GetValueOrDefault(limit.Key) ?? (_learned[limit.Key] = new LearnedLimit());
        learned.UsedTicks = call.Now.Ticks;
        return learned;
    }

    private void Grant(PermitLease lease)
    {
        _waiting.Leave(lease);
        lease.Limit.Impatient.Remove(lease);
        if (lease.Limit.Holders.Add(lease) && lease.Ask.IsAdaptive) lease.Era = LearnedOf(lease.Limit).Era;
        _toAnswer.Add(lease);
    }

    // Rejects a waiting request, or revokes a granted permit. A holder keeps its permit until its attempt has stopped.
    private void Cancel(PermitLease lease, string? revokedFor)
    {
        lease.RevokedFor = revokedFor;
        _toAnswer.Add(lease);
        if (!lease.IsGranted) Remove(lease);
    }

    private void Remove(PermitLease lease)
    {
        _waiting.Leave(lease);
        lease.Limit.Leases.Remove(lease.Ask.Id.Attempt);
        lease.Limit.Holders.Remove(lease);
        lease.Limit.Impatient.Remove(lease);
        lease.Handle.Value = null;
        _changed.Add(lease.Limit);
    }

    private PermitAnswer AnswerTo(PermitLease lease)
    {
        var (verdict, why) = lease switch
        {
            { RevokedFor: { } newer } => (PermitVerdict.Revoked, newer),
            { IsGranted: true } => (PermitVerdict.Granted, ""),
            { IsOpen: false } => (PermitVerdict.Refused, lease.Limit.HeldBy()),
            { Ask.IsAdaptive: true } when call.Now.Ticks >= lease.Limit.GrantsFrom =>
                (PermitVerdict.Waiting, $"It has learned {MaxFor(lease)}. {lease.Limit.HeldBy()}"),
            _ when call.Now.Ticks >= lease.Limit.GrantsFrom => (PermitVerdict.Waiting, lease.Limit.HeldBy()),
            _ => (PermitVerdict.Waiting, $"Its owner {call.Placement.NameOf(call.Self)} is new, and first listens for who holds it."),
        };
        return new PermitAnswer(lease.Ask.Id, verdict, lease.AskedTicks, why);
    }
}
