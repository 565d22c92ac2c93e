using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Limits;

/// <summary>The permits that a planner has asked for: tells their owners, and again every second.</summary>
internal sealed class PermitBook(ReplicaCall call)
{
    private const int TicketBits = 40;

    // Of more permits than this, those that are only wanted are repeated every third time.
    private const int FewMax = 1_000;
    private const int Seldom = 3;
    private static readonly TimeSpan RenewPeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, Permit> _open = [];

    // Starts that still count against a rate. They are repeated only to an owner that has not confirmed them.
    private readonly Dictionary<ulong, Start> _starts = [];
    private readonly Dictionary<LimitKey, (string Why, long Ticks)> _reasons = [];
    private readonly List<PermitAsk> _unsent = [];
    private readonly List<PermitAsk> _released = [];
    private readonly PriorityQueue<ulong, long> _renewals = new();
    private ulong _tickets;
    private long _renewDue;

    public void Want(Passage passage, Limit limit)
    {
        var ticket = (call.Placement.Epoch << TicketBits) + ++_tickets;
        passage.Permits.Add(_open[ticket] = new Permit(passage, limit, passage.AskFor(limit, ticket)));
        _renewals.Enqueue(ticket, call.Now.After(RenewPeriod));
        if (!passage.HasStarted) _unsent.Add(_open[ticket].Ask);
    }

    /// <summary>Its attempt has started.</summary>
    public void Hold(Permit permit)
    {
        _unsent.Add(permit.Ask = permit.Ask with { Step = PermitStep.Hold, Left = permit.Limit.Period });
        if (!permit.Limit.IsRate) return;
        _open.Remove(permit.Ask.Id.Ticket);
        _starts[permit.Ask.Id.Ticket] = new Start(permit.Ask, call.Now.Ticks);
    }

    /// <summary>Gives up a permit. Unless it <paramref name="tells"/> the owner, the lease is left to the next planner.</summary>
    public void Release(Permit permit, bool tells)
    {
        if (!_open.Remove(permit.Ask.Id.Ticket) || !tells) return;
        _released.Add(new PermitAsk(permit.Ask.Id, PermitStep.Release) { End = permit.Limit.IsAdaptive ? permit.Passage.End : default });
        _unsent.Add(_released[^1]);
    }

    /// <summary>The open permit that an answer is about, or null.</summary>
    public Permit? OnAnswer(NodeId owner, PermitAnswer answer)
    {
        if (_starts.TryGetValue(answer.Id.Ticket, out var start) && answer.AskedTicks >= start.Ticks) start.KnownTo = LifeOf(owner);
        if (!_open.TryGetValue(answer.Id.Ticket, out var permit) || permit.Ask.Id != answer.Id) return null;
        if (answer.Verdict == PermitVerdict.Waiting) _reasons[answer.Id.Key] = (answer.Why, call.Now.Ticks);
        // Half a lease is left for the owner to hear of the start.
        if (answer.Verdict == PermitVerdict.Granted)
            permit.ValidTicks = Math.Max(permit.ValidTicks, answer.AskedTicks + (call.Settings.Lease.Ticks / 2));
        return permit;
    }

    /// <summary>Who stands in the way, as the owner said last.</summary>
    public string WhyOf(LimitKey key) => _reasons.TryGetValue(key, out var said)
        ? said.Why
        : $"Its owner {call.Placement.NameOf(key.OwnerIn(call.Placement))} has not answered yet.";

    /// <summary>Repeats what is due. Gives the permits that were renewed.</summary>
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

    /// <summary>Sends what this call has to say.</summary>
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

    // A release is said twice. If both are lost, the lease ends by itself.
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
