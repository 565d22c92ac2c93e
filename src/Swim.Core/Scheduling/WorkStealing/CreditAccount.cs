using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// A planner's account with one life of one executor: the slots that it was promised, used and gave back. The counters only grow.
/// </summary>
internal sealed class CreditAccount(ulong epoch)
{
    /// <summary>What is not urgent is told at most so often: the queue is often empty for a moment.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // After so long, and a round trip, neither an answer nor a slot that is being recalled is waited for.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMilliseconds(40);

    // What was told is told again, in case it was lost: seldom where nothing is wanted.
    private static readonly TimeSpan RefreshWanting = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RefreshContent = TimeSpan.FromSeconds(5);

    private CreditDemand _said = new(0, epoch, 0, 0, 0, 0);
    private long _saidTicks;
    private long _newsTicks;
    private long _granted;
    private long _returned;
    private bool _isRecalled;
    private bool _isAwaited;

    /// <summary>What the executor said last of its slots.</summary>
    public SlotLoad Load { get; set; }

    /// <summary>Slots there that this planner could have.</summary>
    public int Free => Available + Load.Spare;

    /// <summary>True where <see cref="Settle"/> has put off telling something.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>Slots that were used.</summary>
    public long Used { get; private set; }

    /// <summary>Slots set aside, to be used or let go later.</summary>
    public int Held { get; set; }

    /// <summary>Slots in hand.</summary>
    public int Available => (int)(_granted - Used - _returned) - Held;

    /// <summary>True when nothing is in hand, and the executor was told that nothing is wanted.</summary>
    public bool IsAtRest => Available == 0 && Held == 0 && _said is { Demand: 0, Reserve: 0 };

    /// <summary>True while the executor believes that tasks wait.</summary>
    public bool IsAsking => _said.Demand > 0;

    /// <summary>Uses a slot; gives the count of used ones, this one included, or 0 when there is none.</summary>
    public long TryUse() => Available > 0 ? ++Used : 0;

    /// <summary>False where a more urgent task waits for these slots: they were granted for one that has gone elsewhere.</summary>
    public bool MaySpendOn(Priority priority) => !(Load.Waiting < priority);

    /// <summary>The executor promises slots, or asks for those that are not needed.</summary>
    public void OnGrant(Now now, CreditGrant grant)
    {
        // The same slots are not waited for twice: whoever holds them may stand still.
        if (grant.Granted > _granted || grant.Load.Spare != Load.Spare) _newsTicks = now.Ticks;
        _granted = Math.Max(_granted, grant.Granted);
        _isRecalled |= grant.Recall;
        (_isAwaited, Load) = (false, grant.Load);
    }

    /// <summary>True while the executor may still answer that tasks wait.</summary>
    public bool IsAwaited(Now now, TimeSpan roundTrip) => _isAwaited && IsFresh(now, roundTrip);

    /// <summary>How many of its <paramref name="slots"/> may be in hand in a moment.</summary>
    public int Expected(Now now, int slots, TimeSpan roundTrip) =>
        !IsAsking || IsAwaited(now, roundTrip) ? slots : IsFresh(now, roundTrip) ? Free : Available;

    /// <summary>
    /// Gives back what is neither needed nor liked in reserve, and all that is in hand if the executor asked for it. Gives what to tell
    /// the executor; null when it knows enough. One of many that are asked is told again <paramref name="seldom"/> times less often.
    /// </summary>
    public CreditDemand? Settle(Now now, ulong plannerEpoch, Wanted wanted, int seldom)
    {
        var (waiting, reserve, bids) = wanted;
        var isOutbid = bids is [var best, ..] && !MaySpendOn(best.Precedence.Priority);
        _returned += Math.Max(0, Available - (_isRecalled || isOutbid ? 0 : waiting + reserve));
        // The executor counts what is set aside against the first bid.
        if (bids is [var first, ..]) bids[0] = first with { Count = first.Count + Held };
        var demand = new CreditDemand(plannerEpoch, epoch, waiting + Held, reserve, Used, _returned) { Bids = bids };
        IsBehind = Differs(demand);
        // A recall is answered also where there is nothing to give back: a word of ours may have been lost.
        var isDue = _isRecalled || IsUrgent(demand) || (IsBehind && now.Since(_saidTicks) >= Pause);
        if (!isDue && !IsStale(now, waiting + reserve, seldom)) return null;
        if (!IsAsking && waiting > 0) (_isAwaited, _newsTicks) = (true, now.Ticks);
        (_saidTicks, _isRecalled, IsBehind) = (now.Ticks, false, false);
        return _said = demand;
    }

    private bool IsFresh(Now now, TimeSpan roundTrip) => now.Since(_newsTicks) < AnswerWithin + roundTrip;

    private bool IsStale(Now now, int wanted, int seldom) =>
        wanted > Available ? now.Since(_saidTicks) >= RefreshWanting * seldom : Available > 0 && now.Since(_saidTicks) >= RefreshContent;

    private bool IsUrgent(CreditDemand demand) =>
        demand.Reserve != _said.Reserve || demand.Returned != _said.Returned || demand.Demand > 2 * _said.Demand
        || (demand.Demand < _said.Demand && (Available > 0 || demand.Demand == 0))
        || TopOf(demand).Priority < TopOf(_said).Priority
        || (TopOf(demand) is { Priority: Priority.Critical } top && top.Count > TopOf(_said).Count);

    // That the queue has moved on is told only to an executor that took part in it.
    private bool Differs(CreditDemand demand) =>
        demand.Demand != _said.Demand || demand.Bids.Count != _said.Bids.Count || TopOf(demand) != TopOf(_said)
        || (demand.Used != _said.Used && demand.Bids.Count > 0);

    private static (Priority Priority, int Count) TopOf(CreditDemand demand)
    {
        if (demand.Bids is not [{ Precedence.Priority: var top }, ..]) return (Priority.Background, 0);
        return (top, Math.Min(demand.Demand, demand.Bids.Sum(bid => bid.Precedence.Priority == top ? bid.Count : 0)));
    }
}

/// <summary>What a planner wants of an offer: slots for tasks that wait, slots in reserve, and who waits.</summary>
internal readonly record struct Wanted(int Waiting, int Reserve, Bid[] Bids);
