using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>What a planner knows about a permit.</summary>
internal enum PermitState : byte
{
    /// <summary>Another process has requested the permit.</summary>
    Foreign,

    /// <summary>The planner still wants or holds the permit, or its start still counts against a rate limit.</summary>
    InUse,

    /// <summary>The attempt was running when its workflow got another planner.</summary>
    HandedOver,

    Released,
}

/// <summary>
/// Holds the permits that a planner has requested, and sends its messages to the limits' owners. Each request is repeated every second.
/// That renews its lease, repairs lost messages, and tells a new owner about it. <c>LimitGate</c> describes the protocol.
/// </summary>
internal sealed class PermitTable(TurnContext turn)
{
    private const int TicketBits = 40;

    // With more permits than this, those of unstarted attempts are repeated only every third period.
    private const int FrequentRenewalsMax = 1_000;
    private const int SlowRenewalFactor = 3;
    private static readonly TimeSpan RenewPeriod = TimeSpan.FromSeconds(1);

    // An attempt starts only when its claim is on disk. A start that is reported late therefore counts a little longer than its claim.
    private static readonly TimeSpan DispatchTime = TimeSpan.FromMilliseconds(100);

    // A ticket is the number that identifies one request of this planner.
    private readonly Dictionary<ulong, Permit> _permitsByTicket = [];

    // The permits of the running attempts that other planners have taken over, until their leases have expired.
    private readonly Dictionary<ulong, (PermitId Id, long UntilTicks)> _handedOver = [];

    // The starts that still count against a rate limit. They are repeated only to an owner that hasn't confirmed them.
    private readonly Dictionary<ulong, ReportedStart> _rateStarts = [];
    private readonly PriorityQueue<ulong, long> _startExpiries = new();

    // The starts whose confirmation must be checked. The others are checked again only when the owners change.
    private readonly HashSet<ulong> _uncheckedStarts = [];

    // The starts to record in this node's own ledger, because another node owns their limit.
    private readonly List<PermitAsk> _ownCopies = [];
    private readonly Dictionary<LimitKey, (string Why, long Ticks)> _waitReasons = [];
    private readonly List<PermitAsk> _unsent = [];

    // The releases since the last periodic repeat, each of which is sent once more.
    private readonly List<PermitAsk> _released = [];
    private readonly PriorityQueue<ulong, long> _renewals = new();
    private PlacementView? _checkedPlacement;
    private PlacementView? _sentPlacement;
    private ulong _lastTicket;
    private long _nextRepeatTicks;
    private bool _isRetired;

    /// <summary>The permits of the attempts that have started and may still count against their limits.</summary>
    public IEnumerable<CountedPermit> Started =>
        _permitsByTicket.Values.Where(static permit => permit.Ask.Step == PermitStep.Hold)
            .Select(permit => new CountedPermit(new(permit.Ask.Id, turn.Self), turn.Settings.Lease))
            .Concat(_handedOver.Values.Select(permit => new CountedPermit(new(permit.Id, turn.Self), -turn.Now.Since(permit.UntilTicks))))
            .Concat(_rateStarts.Values.Select(start => new CountedPermit(new(start.Ask.Id, NodeId.None), LeftOf(start), start.Ask.Max)))
            .Where(static counted => counted.Left > TimeSpan.Zero);

    /// <summary>Returns true if the permit was requested by its planner's process with this epoch.</summary>
    public static bool IsOfEpoch(PermitId id, ulong epoch) => id.Ticket >> TicketBits << TicketBits == epoch << TicketBits;

    /// <summary>Returns the state of a permit that this node has requested, in this process or an earlier one.</summary>
    public PermitState StateOf(PermitId id) => !IsOfEpoch(id, turn.Placement.Epoch) ? PermitState.Foreign
        : _permitsByTicket.ContainsKey(id.Ticket) || _rateStarts.ContainsKey(id.Ticket) ? PermitState.InUse
        : _handedOver.ContainsKey(id.Ticket) ? PermitState.HandedOver
        : PermitState.Released;

    /// <summary>Invalidates the permits whose attempts haven't started, and from now on neither requests nor accepts any.</summary>
    public void Retire()
    {
        _isRetired = true;
        foreach (var permit in _permitsByTicket.Values) permit.ValidUntilTicks = long.MinValue;
    }

    public void Request(PermitRequest request, Limit limit)
    {
        // The epoch in the upper bits makes tickets increase across restarts, so an owner can recognize an outdated request.
        var ticket = (turn.Placement.Epoch << TicketBits) + ++_lastTicket;
        request.Permits.Add(_permitsByTicket[ticket] = new Permit(request, limit, request.CreateMessage(limit, ticket)));
        _renewals.Enqueue(ticket, turn.Now.After(RenewPeriod));
        if (!request.HasStarted) _unsent.Add(_permitsByTicket[ticket].Ask);
    }

    /// <summary>Tells the owner that the permit's attempt has started.</summary>
    public void Hold(Permit permit)
    {
        if (Assertions.Enabled)
            Assertions.Check(permit.Request.HasStarted, "a permit is reported as held only after its attempt is claimed");
        _unsent.Add(permit.Ask = permit.Ask with { Step = PermitStep.Hold, Left = permit.Limit.Period });
        if (!permit.Limit.IsRate) return;
        _permitsByTicket.Remove(permit.Ask.Id.Ticket);
        _rateStarts[permit.Ask.Id.Ticket] = new ReportedStart(permit.Ask, turn.Now.Ticks);
        _startExpiries.Enqueue(permit.Ask.Id.Ticket, turn.Now.After(permit.Limit.Period));
        _uncheckedStarts.Add(permit.Ask.Id.Ticket);
        if (RateStartLedger.Keeps(permit.Ask) && permit.Ask.Id.Key.OwnerIn(turn.Placement) != turn.Self) _ownCopies.Add(permit.Ask);
    }

    /// <summary>
    /// Stops renewing a permit. If <paramref name="notifyOwner"/> is false, the owner keeps the lease, so that the next planner can renew
    /// it.
    /// </summary>
    public void Release(Permit permit, bool notifyOwner)
    {
        if (!_permitsByTicket.Remove(permit.Ask.Id.Ticket)) return;
        if (!notifyOwner)
        {
            _handedOver[permit.Ask.Id.Ticket] = (permit.Ask.Id, turn.Now.After(turn.Settings.Lease));
            return;
        }

        _released.Add(new PermitAsk(permit.Ask.Id, PermitStep.Release) { End = permit.Limit.IsAdaptive ? permit.Request.Health : default });
        _unsent.Add(_released[^1]);
    }

    /// <summary>Records an owner's reply. Returns the permit that it refers to, or null if that permit has been released.</summary>
    public Permit? OnAnswer(NodeId owner, PermitAnswer reply)
    {
        if (_rateStarts.TryGetValue(reply.Id.Ticket, out var start) && start.Ask.Id == reply.Id && reply.AskedTicks >= start.Ticks
            && owner == reply.Id.Key.OwnerIn(turn.Placement))
            start.ConfirmedBy = InstanceOf(owner);
        if (_isRetired || !_permitsByTicket.TryGetValue(reply.Id.Ticket, out var permit) || permit.Ask.Id != reply.Id) return null;
        if (reply.Verdict == PermitVerdict.Waiting) _waitReasons[reply.Id.Key] = (reply.Why, turn.Now.Ticks);
        // The attempt must start within half a lease, which leaves the other half for the owner to learn of the start.
        if (reply.Verdict == PermitVerdict.Granted)
            permit.ValidUntilTicks = Math.Max(permit.ValidUntilTicks, reply.AskedTicks + (turn.Settings.Lease.Ticks / 2));
        return permit;
    }

    /// <summary>Returns the owner's latest description of what blocks a limit.</summary>
    public string WaitReasonOf(LimitKey key) => _waitReasons.TryGetValue(key, out var reported)
        ? reported.Why
        : $"Its owner {turn.Placement.NameOf(key.OwnerIn(turn.Placement))} has not answered yet.";

    /// <summary>Queues the repeats that are due, and returns the permits whose requests were repeated.</summary>
    public List<Permit> Renew()
    {
        if (turn.Now.Ticks >= _nextRepeatTicks) RepeatReleasesAndStarts();
        var renewed = new List<Permit>();
        while (_renewals.TryPeek(out _, out var ticks) && ticks <= turn.Now.Ticks)
        {
            if (_permitsByTicket.TryGetValue(_renewals.Dequeue(), out var permit)) renewed.Add(permit);
        }

        renewed.ForEach(Repeat);
        return renewed;
    }

    /// <summary>Sends the queued messages, batched by owner.</summary>
    public void Flush()
    {
        if (!ReferenceEquals(_sentPlacement, turn.Placement)) RepeatToNewOwners();
        if (_isRetired) _unsent.RemoveAll(static ask => ask.Step == PermitStep.Want);
        if (_unsent.Count == 0) return;
        foreach (var asks in _unsent.GroupBy(ask => ask.Id.Key.OwnerIn(turn.Placement)).Where(static asks => asks.Key != NodeId.None))
        {
            foreach (var part in asks.Chunk(PermitAsks.CountMax)) turn.Send(asks.Key, new PermitAsks(turn.Now.Ticks, part));
        }

        _unsent.Clear();
        foreach (var part in _ownCopies.Chunk(PermitAsks.CountMax)) turn.Send(turn.Self, new PermitAsks(turn.Now.Ticks, part));
        _ownCopies.Clear();
    }

    private void RepeatToNewOwners()
    {
        if (_sentPlacement is { } previous)
        {
            _unsent.AddRange(_permitsByTicket.Values.Select(static permit => permit.Ask)
                .Where(ask => ask.Id.Key.OwnerIn(previous) is var old && (old, previous.EpochOf(old)) != OwnerOf(ask)));
        }

        (_sentPlacement, _nextRepeatTicks) = (turn.Placement, turn.Now.Ticks);
    }

    private void Repeat(Permit permit)
    {
        var isUnstarted = permit.Ask.Step == PermitStep.Want;
        _unsent.Add(permit.Ask);
        _renewals.Enqueue(permit.Ask.Id.Ticket,
            turn.Now.After(isUnstarted && _permitsByTicket.Count > FrequentRenewalsMax ? SlowRenewalFactor * RenewPeriod : RenewPeriod));
    }

    // A release is sent twice. If both messages are lost, the lease expires by itself.
    private void RepeatReleasesAndStarts()
    {
        _nextRepeatTicks = turn.Now.After(RenewPeriod);
        _unsent.AddRange(_released);
        _released.Clear();
        RepeatStarts();
        foreach (var (ticket, _) in _handedOver.Where(permit => permit.Value.UntilTicks <= turn.Now.Ticks)) _handedOver.Remove(ticket);
        foreach (var (key, _) in _waitReasons.Where(reported => turn.Now.Since(reported.Value.Ticks) > turn.Settings.Lease))
            _waitReasons.Remove(key);
    }

    private void RepeatStarts()
    {
        while (_startExpiries.TryPeek(out _, out var ticks) && ticks <= turn.Now.Ticks) _rateStarts.Remove(_startExpiries.Dequeue());
        if (!ReferenceEquals(_checkedPlacement, turn.Placement)) _uncheckedStarts.UnionWith(_rateStarts.Keys);
        _checkedPlacement = turn.Placement;
        foreach (var ticket in _uncheckedStarts)
        {
            if (_rateStarts.TryGetValue(ticket, out var start) && start.ConfirmedBy != OwnerOf(start.Ask))
                _unsent.Add(start.Ask with { Left = LeftOf(start) });
            else _uncheckedStarts.Remove(ticket);
        }
    }

    private TimeSpan LeftOf(ReportedStart start) =>
        start.Ask.Id.Key.Period - new TimeSpan(Math.Max(0, (turn.Now.Since(start.Ticks) - DispatchTime).Ticks));

    private (NodeId, ulong) OwnerOf(PermitAsk ask) => InstanceOf(ask.Id.Key.OwnerIn(turn.Placement));

    private (NodeId, ulong) InstanceOf(NodeId node) => (node, turn.Placement.EpochOf(node));

    private sealed record ReportedStart(PermitAsk Ask, long Ticks)
    {
        /// <summary>
        /// The owner, with its epoch, that has acknowledged the start. A different or restarted owner must be told again.
        /// </summary>
        public (NodeId, ulong) ConfirmedBy { get; set; }
    }
}
