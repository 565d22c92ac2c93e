using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Execution;

/// <summary>
/// An executor's account of its slots: each free one is granted as a credit to one planner at a time. Both sides count
/// what was ever granted, used and given back, so a lost, doubled or late message is mended by the next.
/// </summary>
public sealed class SlotLedger(int slots)
{
    /// <summary>Whoever did not answer a recall after so many calls of <see cref="RecallAgain"/> loses what it holds.</summary>
    public const int SilentMax = 8;

    private readonly SortedList<NodeId, Account> _accounts = [];
    private readonly Turns _turns = new();
    private NodeId _lastServed;
    private bool _hasWrittenOff;

    /// <summary>True while nothing is granted and everything is recalled.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>How many tasks may run at once.</summary>
    public int Slots => slots;

    /// <summary>Credits granted that were neither used nor given back.</summary>
    public long Outstanding => _accounts.Values.Sum(static account => account.Outstanding);

    /// <summary>Credits that planners need for waiting tasks, and were not granted.</summary>
    public long Unmet => _accounts.Values.Sum(static account => Math.Max(0, account.Demand - account.Outstanding));

    /// <summary>The attempts in these slots that may be preempted.</summary>
    internal Preemptibles Preemptibles { get; } = new();

    /// <summary>Takes in what a planner says; a newer epoch of it starts a new account, an older one is ignored.</summary>
    public void OnDemand(NodeId planner, CreditDemand demand)
    {
        if (Open(planner, demand.PlannerEpoch) is not { } account) return;
        account.Demand = Math.Clamp(demand.Demand, 0, slots);
        account.Reserve = Math.Clamp(demand.Reserve, 0, slots);
        account.Used = Math.Max(account.Used, demand.Used);
        account.Returned = Math.Max(account.Returned, demand.Returned);
        account.Granted = Math.Max(account.Granted, account.Used + account.Returned);
        (account.IsDirty, account.Silent) = (true, 0);
        if (account.Demand > 0) account.Bids.Renew(demand.Bids, account.Outstanding);
        else account.Bids.Clear();
    }

    /// <summary>A dispatch took one of the planner's credits.</summary>
    public void OnDispatch(NodeId planner, ulong plannerEpoch, long used)
    {
        if (Open(planner, plannerEpoch) is not { } account) return;
        account.Used = Math.Max(account.Used, used);
        account.Granted = Math.Max(account.Granted, account.Used + account.Returned);
    }

    /// <summary>The attempt to stop for a planner's task; null where there is none, or the planner needs no slot any more.</summary>
    internal AttemptId? OnPreempt(NodeId planner, Preempt preempt)
    {
        if (IsClosed || _accounts.GetValueOrDefault(planner) is not { } account) return null;
        account.IsDirty = true;
        return account.Needs ? Preemptibles.TakeBelow(preempt.Priority) : null;
    }

    /// <summary>Closes the accounts of planners that are gone, or gone and back with a new epoch: what they held is free again.</summary>
    public void Keep(Placement placement)
    {
        foreach (var (planner, account) in _accounts.ToList())
        {
            if (placement.IsDown(planner) || placement.EpochOf(planner) > account.Epoch) Remove(planner);
        }
    }

    /// <summary>
    /// Grants free slots to the planners whose tasks come first, then in turn to those that would like one in reserve. Gives what to tell
    /// whom, without the executor's epoch.
    /// </summary>
    public IEnumerable<(NodeId Planner, CreditGrant Grant)> Grant(int running)
    {
        if (_hasWrittenOff) Withdraw(running + Outstanding - slots);
        return GrantOf(slots - running);
    }

    /// <summary>The same where slots come and go: so many are <paramref name="idle"/> now.</summary>
    public IEnumerable<(NodeId Planner, CreditGrant Grant)> GrantOf(int idle)
    {
        var free = IsClosed ? 0 : idle - (int)Math.Min(slots, Outstanding);
        for (; free > 0 && (ServeNeed() ?? ServeWish()) is { } next; free--) (next.Granted, next.IsDirty) = (next.Granted + 1, true);
        return Report(free, allowsReserve: true);
    }

    /// <summary>Grants one slot to the planner whose task comes first. <see cref="Report"/> returns the message for it.</summary>
    internal void GrantOne()
    {
        if (ServeNeed() is { } next) (next.Granted, next.IsDirty) = (next.Granted + 1, true);
    }

    /// <summary>Returns what to tell each planner. If no reserve is allowed, unused credits are recalled even if no task waits.</summary>
    internal IEnumerable<(NodeId Planner, CreditGrant Grant)> Report(long free, bool allowsReserve)
    {
        if (IsClosed) return Tell(recall: true, spare: 0, null);
        var (first, spare) = (FirstInNeed(), free);
        for (var at = 0; at < _accounts.Count; at++) spare += _accounts.GetValueAtIndex(at).Surplus;
        return Tell(recall: first is not null || !allowsReserve, spare, first is { IsSlow: false } ? first.Bids.Order.Priority : null);
    }

    /// <summary>Grants nothing from now on and asks for all credits back, or grants again.</summary>
    public void Close(bool isClosed)
    {
        IsClosed = isClosed;
        RecallAgain();
    }

    /// <summary>
    /// Lets anybody be asked again to give back what it holds: the word or the answer may have been lost, and its demand may be old. For a
    /// timer.
    /// </summary>
    public void RecallAgain()
    {
        foreach (var account in _accounts.Values)
        {
            account.IsAskedAnew = true;
            if (account.Silent == 0 || account.Silent++ < SilentMax) continue;
            _hasWrittenOff = true;
            account.WriteOff();
        }
    }

    // A task that came with a lost credit has taken a slot that was promised anew. Whoever holds that promise would claim in vain.
    private void Withdraw(long excess)
    {
        for (; excess > 0; excess--)
        {
            var holders = _accounts.Values.Where(static account => account.Outstanding > 0);
            if (holders.MaxBy(static account => account.Surplus) is not { } holder) return;
            holder.Granted--;
            holder.IsWithdrawn = true;
        }
    }

    // Recalls only for somebody in need, or when closed: two that both like a reserve would else take it from each other for ever.
    // A planner gives back what it has no task for, and says how it stands.
    private List<(NodeId Planner, CreditGrant Grant)> Tell(bool recall, long spare, Priority? waiting)
    {
        var told = new List<(NodeId, CreditGrant)>();
        var common = Preemptibles.Load with { Waiting = waiting };
        foreach (var (planner, account) in _accounts)
        {
            var isRecalled = (recall && account.CanSpare) || account.IsWithdrawn;
            account.IsWithdrawn = false;
            var load = common with { Spare = (int)Math.Clamp(spare - account.Surplus, 0, slots) };
            if (!account.IsDirty && !isRecalled && !account.WaitsToHear(load)) continue;
            (account.IsDirty, account.Told) = (false, load);
            if (isRecalled) account.NoteRecall();
            var grant = new CreditGrant(0, account.Epoch, account.Granted, isRecalled) { Load = load, Keys = account.Bids.TakeServed() };
            told.Add((planner, grant));
        }

        return told;
    }

    private Account? FirstInNeed()
    {
        Account? first = null;
        for (var at = 0; at < _accounts.Count; at++)
        {
            if (_accounts.GetValueAtIndex(at) is { Needs: true } account && (first is null || account.Precedes(first))) first = account;
        }

        return first;
    }

    private Account? ServeNeed()
    {
        var first = FirstInNeed();
        first?.Bids.Serve();
        return first;
    }

    private Account? ServeWish()
    {
        // The first after the one that was served last, or else the first of all.
        var chosen = -1;
        for (var at = _accounts.Count - 1; at >= 0; at--)
        {
            if (!_accounts.GetValueAtIndex(at).Wishes) continue;
            if (chosen >= 0 && _accounts.GetKeyAtIndex(chosen) > _lastServed && _accounts.GetKeyAtIndex(at) <= _lastServed) break;
            chosen = at;
        }

        if (chosen < 0) return null;
        _lastServed = _accounts.GetKeyAtIndex(chosen);
        return _accounts.GetValueAtIndex(chosen);
    }

    private Account? Open(NodeId planner, ulong epoch)
    {
        if (_accounts.TryGetValue(planner, out var account) && account.Epoch >= epoch) return account.Epoch == epoch ? account : null;
        Remove(planner);
        return _accounts[planner] = new Account(epoch, new PlannerBids(planner, _turns));
    }

    private void Remove(NodeId planner)
    {
        if (_accounts.Remove(planner, out var account)) account.Bids.Clear();
    }

    private sealed class Account(ulong epoch, PlannerBids bids)
    {
        private (long Granted, int Demand) _recalled;

        public ulong Epoch => epoch;
        public PlannerBids Bids => bids;
        public SlotLoad Told { get; set; }
        public int Demand { get; set; }
        public int Reserve { get; set; }
        public long Granted { get; set; }
        public long Used { get; set; }
        public long Returned { get; set; }
        public bool IsDirty { get; set; }
        public bool IsWithdrawn { get; set; }
        public bool IsAskedAnew { get; set; } = true;
        public long Outstanding => Granted - Used - Returned;
        public long Surplus => Math.Max(0, Outstanding - Demand);

        // Asked once for the same: who keeps it has set it aside.
        public bool CanSpare => Outstanding > 0 && (IsAskedAnew || (Outstanding > Demand && _recalled != (Granted, Demand)));
        public bool Needs => Demand > Outstanding;
        public bool Wishes => Demand + Reserve > Outstanding;

        // 0 while no recall is unanswered.
        public int Silent { get; set; }

        // It may stand still, so it comes last.
        public bool IsSlow => Silent > 2;

        public bool Precedes(Account other) => IsSlow == other.IsSlow ? Place.CompareTo(other.Place) < 0 : other.IsSlow;

        // Credits in hand count before age. All executors hear the same bids: by age alone, each would give all its free slots to one
        // planner, which returns most of them while the others wait.
        private (byte Priority, long Turn, long Outstanding, long SinceMs) Place
        {
            get
            {
                var order = bids.Order;
                return ((byte)order.Priority, order.Turn, Outstanding, order.SinceMs);
            }
        }

        // The slots that it hopes for went to others, or there is something to preempt.
        public bool WaitsToHear(SlotLoad load) =>
            Needs && ((Told.Spare > 0 && load.Spare == 0) || (Told.IsPreempting && !load.IsPreempting)
                || (load.Lowest != Told.Lowest && load.YieldsTo(bids.Order.Priority)));

        public void NoteRecall() => (_recalled, IsAskedAnew, Silent) = ((Granted, Demand), false, Math.Max(1, Silent));

        // Its planner stands still. What it dispatches all the same runs if a slot is free, or goes back, once for each credit.
        public void WriteOff() => (Granted, Demand, Silent) = (Used + Returned, 0, 0);
    }
}
