using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// Holds the permits that a planner has requested, and sends its messages to the limits' owners. Each request is repeated every second.
/// That renews its lease, repairs lost messages, and tells a new owner about it. <c>LimitGate</c> describes the protocol.
/// </summary>
internal sealed class PermitBook(ReplicaCall call)
{
    private const int TicketBits = 40;

    // With more permits than this, those of unstarted attempts are repeated only every third period.
    private const int FewMax = 1_000;
    private const int Seldom = 3;
    private static readonly TimeSpan RenewPeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, Permit> _open = [];

    // The starts that still count against a rate limit. They are repeated only to an owner that hasn't confirmed them.
    private readonly Dictionary<ulong, Start> _starts = [];
    private readonly Dictionary<LimitKey, (string Why, long Ticks)> _reasons = [];
    private readonly List<PermitAsk> _unsent = [];
    private readonly List<PermitAsk> _released = [];
    private readonly PriorityQueue<ulong, long> _renewals = new();
    private ulong _tickets;
    private long _renewDue;

    public void Want(Passage passage, Limit limit)
    {
        // The epoch in the upper bits makes tickets increase across restarts, so an owner can recognize an outdated request.
        var ticket = (call.Placement.Epoch << TicketBits) + ++_tickets;
        passage.Permits.Add(_open[ticket] = new Permit(passage, limit, passage.AskFor(limit, ticket)));
        _renewals.Enqueue(ticket, call.Now.After(RenewPeriod));
        if (!passage.HasStarted) _unsent.Add(_open[ticket].Ask);
    }

    /// <summary>Tells the owner that the permit's attempt has started.</summary>
    public void Hold(Permit permit)
    {
        if (Assertions.Enabled)
            Assertions.Check(permit.Passage.HasStarted, "a permit is reported as held only after its attempt is claimed");
        _unsent.Add(permit.Ask = permit.Ask with { Step = PermitStep.Hold, Left = permit.Limit.Period });
        if (!permit.Limit.IsRate) return;
        _open.Remove(permit.Ask.Id.Ticket);
        _starts[permit.Ask.Id.Ticket] = new Start(permit.Ask, call.Now.Ticks);
    }

    /// <summary>
    /// Stops renewing a permit. If <paramref name="tells"/> is false, the owner keeps the lease, so that the next planner can renew it.
    /// </summary>
    public void Release(Permit permit, bool tells)
    {
        if (!_open.Remove(permit.Ask.Id.Ticket) || !tells) return;
        _released.Add(new PermitAsk(permit.Ask.Id, PermitStep.Release) { End = permit.Limit.IsAdaptive ? permit.Passage.End : default });
        _unsent.Add(_released[^1]);
    }

    /// <summary>Records an owner's reply. Returns the permit that it refers to, or null if that permit has been released.</summary>
    public Permit? OnAnswer(NodeId owner, PermitAnswer answer)
    {
        if (_starts.TryGetValue(answer.Id.Ticket, out var start) && answer.AskedTicks >= start.Ticks) start.KnownTo = LifeOf(owner);
        if (!_open.TryGetValue(answer.Id.Ticket, out var permit) || permit.Ask.Id != answer.Id) return null;
        if (answer.Verdict == PermitVerdict.Waiting) _reasons[answer.Id.Key] = (answer.Why, call.Now.Ticks);
        // The attempt must start within half a lease, which leaves the other half for the owner to learn of the start.
        if (answer.Verdict == PermitVerdict.Granted)
            permit.ValidTicks = Math.Max(permit.ValidTicks, answer.AskedTicks + (call.Settings.Lease.Ticks / 2));
        return permit;
    }

    /// <summary>Returns the owner's latest description of what blocks a limit.</summary>
    public string WhyOf(LimitKey key) => _reasons.TryGetValue(key, out var said)
        ? said.Why
        : $"Its owner {call.Placement.NameOf(key.OwnerIn(call.Placement))} has not answered yet.";

    /// <summary>Queues the repeats that are due, and returns the permits whose requests were repeated.</summary>
    public List<Permit> Renew()
    {
        if (call.Now.Ticks >= _renewDue) RepeatClosed();
        var renewed = new List<Permit>();
        while (_renewals.TryPeek(out _, out var ticks) && ticks <= call.Now.Ticks)
        {
            if (_open.TryGetValue(_renewals.Dequeue(), out var permit)) renewed.Add(permit);
        }

        renewed.ForEach(Repeat);
        return renewed;
    }

    /// <summary>Sends the queued messages, batched by owner.</summary>
    public void Tell()
    {
        if (_unsent.Count == 0) return;
        foreach (var asks in _unsent.GroupBy(ask => ask.Id.Key.OwnerIn(call.Placement)).Where(static asks => asks.Key != NodeId.None))
        {
            foreach (var part in asks.Chunk(PermitAsks.CountMax)) call.Send(asks.Key, new PermitAsks(call.Now.Ticks, part));
        }

        _unsent.Clear();
    }

    private void Repeat(Permit permit)
    {
        var isWanted = permit.Ask.Step == PermitStep.Want;
        _unsent.Add(permit.Ask);
        _renewals.Enqueue(permit.Ask.Id.Ticket, call.Now.After(isWanted && _open.Count > FewMax ? Seldom * RenewPeriod : RenewPeriod));
    }

    // A release is sent twice. If both messages are lost, the lease expires by itself.
    private void RepeatClosed()
    {
        _renewDue = call.Now.After(RenewPeriod);
        _unsent.AddRange(_released);
        _released.Clear();
        foreach (var start in _starts.Values) Repeat(start);
        foreach (var (key, _) in _reasons.Where(said => call.Now.Since(said.Value.Ticks) > call.Settings.Lease)) _reasons.Remove(key);
    }

    private void Repeat(Start start)
    {
        var (key, _, ticket) = start.Ask.Id;
        var left = key.Period - call.Now.Since(start.Ticks);
        if (left <= TimeSpan.Zero) _starts.Remove(ticket);
        else if (start.KnownTo != LifeOf(key.OwnerIn(call.Placement))) _unsent.Add(start.Ask with { Left = left });
    }

    private (NodeId, ulong) LifeOf(NodeId node) => (node, call.Placement.EpochOf(node));

    private sealed record Start(PermitAsk Ask, long Ticks)
    {
        public (NodeId, ulong) KnownTo { get; set; }
    }
}
