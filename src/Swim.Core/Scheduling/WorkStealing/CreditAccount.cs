using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A planner's balance of work-stealing credits with one executor, for one epoch (process lifetime) of that executor. A credit is a free
/// slot that the executor has promised to this planner. Both sides exchange running totals of the credits granted, used and returned, so a
/// lost, repeated or late message is corrected by the next one. <c>SlotLedger</c> is the executor's side.
/// </summary>
internal sealed class CreditAccount(ulong epoch)
{
    /// <summary>The minimum interval between updates that aren't urgent, because the queue is often empty for only a moment.</summary>
    public static readonly TimeSpan UpdateInterval = TimeSpan.FromMilliseconds(20);

    // After this time plus a round trip, the planner stops waiting for a reply, or for a slot that is being recalled from another planner.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(40);

    // The last message is repeated in case it was lost: often while credits are missing, and rarely otherwise.
    private static readonly TimeSpan RefreshWhileShort = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RefreshWhileSatisfied = TimeSpan.FromSeconds(5);

    private CreditDemand _lastSent = new(0, epoch, 0, 0, 0, 0);
    private long _lastSentTicks;

    // When the planner last announced new demand, or received a grant that changed something. `ReplyTimeout` counts from then.
    private long _lastUpdateTicks;
    private long _granted;
    private long _returned;

    // True if the executor has asked for its unused credits back, and hasn't been answered yet.
    private bool _isRecalled;
    private bool _awaitsReply;

    /// <summary>The executor's latest report about its other slots.</summary>
    public SlotLoad Load { get; set; }

    /// <summary>The number of the executor's slots that this planner has or could get.</summary>
    public int Free => Available + Load.Spare;

    /// <summary>True if <see cref="Reconcile"/> has postponed an update that isn't urgent.</summary>
    public bool HasDeferredUpdate { get; private set; }

    /// <summary>The total number of credits that were spent on dispatches.</summary>
    public long Used { get; private set; }

    /// <summary>The credits that are reserved for claims whose dispatch is waiting for votes or a quorum.</summary>
    public int Reserved { get; set; }

    /// <summary>The credits that can be spent now. No executor has more than <c>SlotsMax</c> slots, whatever total it reports.</summary>
    public int Available => (int)Math.Min(Balance, MemberMeta.SlotsMax);

    /// <summary>True if the planner has no credits, and has told the executor that it wants none.</summary>
    public bool IsIdle => Available == 0 && Reserved == 0 && _lastSent is { Demand: 0, Reserve: 0 };

    /// <summary>True if the last message told the executor that tasks are waiting.</summary>
    public bool HasAdvertisedDemand => _lastSent.Demand > 0;

    private long Balance => _granted - Used - _returned - Reserved;

    /// <summary>Spends a credit. Returns the new total of used credits, or 0 if none is available.</summary>
    public long TryUse() => Available > 0 ? ++Used : 0;

    /// <summary>
    /// Returns false if a more urgent task, which has a lower <c>Priority</c> value, is waiting for the executor's slots. The credits were
    /// then granted for a task that has since gone elsewhere.
    /// </summary>
    public bool MaySpendOn(Priority priority) => !(Load.Waiting < priority);

    /// <summary>Records the executor's grant or recall of credits.</summary>
    public void OnGrant(Now now, CreditGrant grant)
    {
        // Only a real change restarts the timeout. The planner must not wait twice for the same spare slots, because their holder may have
        // stalled.
        if (grant.Granted > _granted || grant.Load.Spare != Load.Spare) _lastUpdateTicks = now.Ticks;
        _granted = Math.Max(_granted, grant.Granted);
        _isRecalled |= grant.Recall;
        (_awaitsReply, Load) = (false, grant.Load);
    }

    /// <summary>Returns true while the executor's reply to a new demand is outstanding and hasn't timed out.</summary>
    public bool AwaitsReply(Now now, TimeSpan roundTrip) => _awaitsReply && IsFresh(now, roundTrip);

    /// <summary>
    /// Estimates how many of the executor's <paramref name="slots"/> this planner will have soon. All of them count until the executor has
    /// replied or timed out.
    /// </summary>
    public int ExpectedCredits(Now now, int slots, TimeSpan roundTrip) =>
        !HasAdvertisedDemand || AwaitsReply(now, roundTrip) ? slots : IsFresh(now, roundTrip) ? Free : Available;

    /// <summary>
    /// Gives back the credits beyond the planner's need and reserve, or all available credits after a recall or if a more urgent task is
    /// waiting. Returns the message to send, or null if the executor is up to date. An unchanged demand is repeated
    /// <paramref name="refreshFactor"/> times less often, to limit the traffic when many executors are asked.
    /// </summary>
    public CreditDemand? Reconcile(Now now, ulong plannerEpoch, CreditNeed need, int refreshFactor)
    {
        var (waiting, reserve, bids) = need;
        var isOutbid = bids is [var best, ..] && !MaySpendOn(best.Precedence.Priority);
        _returned += Math.Max(0, Balance - (_isRecalled || isOutbid ? 0 : waiting + reserve));
        if (Assertions.Enabled)
        {
            Assertions.Check(
                Reserved >= 0 && Used + _returned + Reserved <= _granted,
                "a planner never spends or returns more credits than it was granted");
        }

        // The executor counts reserved credits against the first bid, so that bid is increased to make up for them.
        if (bids is [var first, ..]) bids[0] = first with { Count = first.Count + Reserved };
        var demand = new CreditDemand(plannerEpoch, epoch, waiting + Reserved, reserve, Used, _returned) { Bids = bids };
        HasDeferredUpdate = DiffersFromLastSent(demand);
        // A recall gets a reply even if there is nothing to give back, because an earlier message may have been lost.
        var isDue = _isRecalled || IsUrgent(demand) || (HasDeferredUpdate && now.Since(_lastSentTicks) >= UpdateInterval);
        if (!isDue && !NeedsRefresh(now, waiting + reserve, refreshFactor)) return null;
        if (!HasAdvertisedDemand && waiting > 0) (_awaitsReply, _lastUpdateTicks) = (true, now.Ticks);
        (_lastSentTicks, _isRecalled, HasDeferredUpdate) = (now.Ticks, false, false);
        return _lastSent = demand;
    }

    private bool IsFresh(Now now, TimeSpan roundTrip) => now.Since(_lastUpdateTicks) < ReplyTimeout + roundTrip;

    private bool NeedsRefresh(Now now, int wanted, int refreshFactor) =>
        wanted > Available
            ? now.Since(_lastSentTicks) >= RefreshWhileShort * refreshFactor
            : Available > 0 && now.Since(_lastSentTicks) >= RefreshWhileSatisfied;

    private bool IsUrgent(CreditDemand demand) =>
        demand.Reserve != _lastSent.Reserve || demand.Returned != _lastSent.Returned || demand.Demand > 2 * _lastSent.Demand
        || (demand.Demand < _lastSent.Demand && (Available > 0 || demand.Demand == 0))
        || MostUrgentOf(demand).Priority < MostUrgentOf(_lastSent).Priority
        || (MostUrgentOf(demand) is { Priority: Priority.Critical } top && top.Count > MostUrgentOf(_lastSent).Count);

    // Progress in the queue is reported only to an executor whose credits were used for it.
    private bool DiffersFromLastSent(CreditDemand demand) =>
        demand.Demand != _lastSent.Demand || demand.Bids.Count != _lastSent.Bids.Count || MostUrgentOf(demand) != MostUrgentOf(_lastSent)
        || (demand.Used != _lastSent.Used && demand.Bids.Count > 0);

    private static (Priority Priority, int Count) MostUrgentOf(CreditDemand demand)
    {
        if (demand.Bids is not [{ Precedence.Priority: var top }, ..]) return (Priority.Background, 0);
        return (top, Math.Min(demand.Demand, demand.Bids.Sum(bid => bid.Precedence.Priority == top ? bid.Count : 0)));
    }
}

/// <summary>
/// The credits that a planner wants from one executor: for waiting tasks, and as a reserve. The bids describe the waiting tasks.
/// </summary>
internal readonly record struct CreditNeed(int Waiting, int Reserve, Bid[] Bids);
