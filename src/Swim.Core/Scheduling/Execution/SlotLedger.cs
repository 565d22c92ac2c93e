using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The executor's side of work stealing: it promises each free slot, as a credit, to one planner at a time. Planners with waiting tasks
/// come first, and unused credits are recalled for them. Any remaining slots go to planners that want a reserve for future tasks. Both
/// sides exchange running totals of the credits granted, used and returned, so a lost, repeated or late message is corrected by the next
/// one.
/// </summary>
internal sealed class SlotLedger(int slots)
{
    /// <summary>A planner that hasn't answered a recall after this many calls of <see cref="RecallAgain"/> loses its credits.</summary>
    public const int SilentMax = 8;

    private readonly SortedList<NodeId, Account> _accounts = [];
    private readonly FairShareClock _fairShares = new();
    private readonly SharedAging _aging = new();

    /// <summary>The planner that was last granted a reserve credit.</summary>
    private NodeId _lastServed;

    /// <summary>
    /// True once the credits of an unresponsive planner have been cancelled (written off). That planner may still spend them.
    /// </summary>
    private bool _hasWrittenOff;

    /// <summary>True while no credits are granted, and all are recalled.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>The number of tasks that may run at once.</summary>
    public int Slots => slots;

    /// <summary>The number of granted credits that have been neither used nor returned.</summary>
    public long Outstanding => _accounts.Values.Sum(static account => account.Outstanding);

    /// <summary>The number of credits that planners need for waiting tasks, and haven't been granted.</summary>
    public long Unmet => _accounts.Values.Sum(static account => Math.Max(0, account.Demand - account.Outstanding));

    /// <summary>The attempts in these slots that can be preempted.</summary>
    internal PreemptibleSet Preemptibles { get; } = new();

    /// <summary>
    /// Records a planner's demand. A newer epoch of the planner starts a new account, and a message from an older epoch is ignored.
    /// </summary>
    public void OnDemand(NodeId planner, CreditDemand demand)
    {
        if (GetOrAddAccount(planner, demand.PlannerEpoch) is not { } account) return;
        account.Demand = Math.Clamp(demand.Demand, 0, slots);
        account.Reserve = Math.Clamp(demand.Reserve, 0, slots);
        account.Used = Math.Max(account.Used, demand.Used);
        account.Returned = Math.Max(account.Returned, demand.Returned);
        account.Granted = Math.Max(account.Granted, account.Used + account.Returned);
        (account.IsDirty, account.UnansweredRecallTicks) = (true, 0);
        if (account.Demand > 0) account.Bids.Update(demand.Bids, account.Outstanding);
        else account.Bids.Clear();
        if (_aging.IsActive || AffectsAging(demand.Bids)) UpdateAging();
    }

    /// <summary>Records that a dispatch has used one of the planner's credits.</summary>
    public void OnDispatch(NodeId planner, ulong plannerEpoch, long used)
    {
        if (GetOrAddAccount(planner, plannerEpoch) is not { } account) return;
        account.Used = Math.Max(account.Used, used);
        account.Granted = Math.Max(account.Granted, account.Used + account.Returned);
    }

    /// <summary>
    /// Returns the attempt to stop for a planner's task. Returns null if there is none, or if the planner no longer needs a slot.
    /// </summary>
    internal AttemptId? OnPreempt(NodeId planner, Preempt preempt)
    {
        if (IsClosed || _accounts.GetValueOrDefault(planner) is not { } account) return null;
        account.IsDirty = true;
        return account.HasUnmetDemand ? Preemptibles.TakeBelow(preempt.Priority) : null;
    }

    /// <summary>
    /// Keeps only the accounts of planners that are up and haven't restarted. The credits of the others become free again.
    /// </summary>
    public void Keep(PlacementView placement)
    {
        foreach (var (planner, account) in _accounts.ToList())
        {
            if (placement.IsDown(planner) || placement.EpochOf(planner) > account.Epoch) Remove(planner);
        }
    }

    /// <summary>
    /// Grants the free slots: first to the planners whose tasks come first, and then in rotation to those that want a reserve. Returns the
    /// messages to send, in which the caller must set the executor's epoch.
    /// </summary>
    public IEnumerable<(NodeId Planner, CreditGrant Grant)> Grant(int running)
    {
        if (_hasWrittenOff) WithdrawExcess(running + Outstanding - slots);
        return GrantOf(slots - running);
    }

    /// <summary>
    /// Grants slots like <c>Grant</c>, for a group whose number of slots varies. <paramref name="idle"/> is the number that are idle now.
    /// </summary>
    public IEnumerable<(NodeId Planner, CreditGrant Grant)> GrantOf(int idle)
    {
        var free = IsClosed ? 0 : idle - (int)Math.Min(slots, Outstanding);
        for (; free > 0 && (ServeNeed() ?? ServeReserve()) is { } next; free--) (next.Granted, next.IsDirty) = (next.Granted + 1, true);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                IsClosed || idle > slots || Math.Min(slots, Outstanding) + free == idle,
                "each idle slot is either free or granted to exactly one planner");
        }

        return BuildGrants(free, allowsReserve: true);
    }

    /// <summary>Grants one slot to the planner whose task comes first. <see cref="BuildGrants"/> returns the message for it.</summary>
    internal void GrantOne()
    {
        if (ServeNeed() is { } next) (next.Granted, next.IsDirty) = (next.Granted + 1, true);
    }

    /// <summary>
    /// Returns the message for each planner that needs one. If no reserve is allowed, unused credits are recalled even if no task is
    /// waiting.
    /// </summary>
    internal IEnumerable<(NodeId Planner, CreditGrant Grant)> BuildGrants(long free, bool allowsReserve)
    {
        if (IsClosed) return CollectMessages(recall: true, spare: 0, null);
        var (first, spare) = (FirstInNeed(), free);
        for (var index = 0; index < _accounts.Count; index++) spare += _accounts.GetValueAtIndex(index).Surplus;
        return CollectMessages(recall: first is not null || !allowsReserve, spare, first is { IsSlow: false }
            ? first.Bids.Order.Priority
            : null);
    }

    /// <summary>Stops granting and recalls all credits, or resumes granting.</summary>
    public void Close(bool isClosed)
    {
        IsClosed = isClosed;
        RecallAgain();
    }

    /// <summary>
    /// Allows each planner's credits to be recalled again, because a recall or its reply may have been lost, or the demand may be outdated.
    /// Writes off the credits of planners that stay silent. Call it periodically.
    /// </summary>
    public void RecallAgain()
    {
        foreach (var account in _accounts.Values)
        {
            account.MayRecallAgain = true;
            if (account.UnansweredRecallTicks == 0 || account.UnansweredRecallTicks++ < SilentMax) continue;
            _hasWrittenOff = true;
            account.WriteOff();
        }
    }

    // Withdraws promises that exceed the slots. That happens if a planner spends a written-off credit on a slot that has since been
    // promised to another planner, whose dispatch would otherwise be rejected.
    private void WithdrawExcess(long excess)
    {
        for (; excess > 0; excess--)
        {
            var holders = _accounts.Values.Where(static account => account.Outstanding > 0);
            if (holders.MaxBy(static account => account.Surplus) is not { } holder) return;
            holder.Granted--;
            holder.IsWithdrawn = true;
        }
    }

    // `recall` is true only if some planner has waiting tasks, or if reserves aren't allowed. Otherwise, two planners that both want a
    // reserve would take it from each other forever. A recalled planner returns its unused credits, and reports its demand. `spare` counts
    // the slots that are free or promised without a task, and `waiting` is the highest priority that is waiting for a slot.
    private List<(NodeId Planner, CreditGrant Grant)> CollectMessages(bool recall, long spare, Priority? waiting)
    {
        var messages = new List<(NodeId, CreditGrant)>();
        var common = Preemptibles.Load;
        foreach (var (planner, account) in _accounts)
        {
            var isRecalled = (recall && account.ShouldRecall) || account.IsWithdrawn;
            account.IsWithdrawn = false;
            var load = common with
            {
                Spare = (int)Math.Clamp(spare - account.Surplus, 0, slots),
                Waiting = account.Bids.AsSeenByPlanner(waiting),
            };
            if (!account.IsDirty && !isRecalled && !account.NeedsLoadUpdate(load)) continue;
            (account.IsDirty, account.LastReportedLoad) = (false, load);
            if (isRecalled) account.RecordRecall();
            var grant = new CreditGrant(0, account.Epoch, account.Granted, isRecalled) { Load = load, Keys = account.Bids.TakeServed() };
            messages.Add((planner, grant));
        }

        return messages;
    }

    private static bool AffectsAging(IReadOnlyList<Bid> bids) => bids.Any(static bid => bid.AgedBy > 0 || bid.Precedence.Key != 0);

    private void UpdateAging()
    {
        if (!_aging.Update(_accounts.Values.SelectMany(static account => account.Bids.Received))) return;
        foreach (var account in _accounts.Values) account.Bids.Rerank();
    }

    private Account? FirstInNeed()
    {
        Account? first = null;
        for (var index = 0; index < _accounts.Count; index++)
        {
            if (_accounts.GetValueAtIndex(index) is { HasUnmetDemand: true } account && (first is null || account.Precedes(first)))
                first = account;
        }

        return first;
    }

    private Account? ServeNeed()
    {
        var first = FirstInNeed();
        first?.Bids.Serve();
        return first;
    }

    private Account? ServeReserve()
    {
        // Round-robin: choose the first planner after the one that was served last, or else the first of all.
        var chosen = -1;
        for (var index = _accounts.Count - 1; index >= 0; index--)
        {
            if (!_accounts.GetValueAtIndex(index).WantsReserve) continue;
            if (chosen >= 0 && _accounts.GetKeyAtIndex(chosen) > _lastServed && _accounts.GetKeyAtIndex(index) <= _lastServed) break;
            chosen = index;
        }

        if (chosen < 0) return null;
        _lastServed = _accounts.GetKeyAtIndex(chosen);
        return _accounts.GetValueAtIndex(chosen);
    }

    private Account? GetOrAddAccount(NodeId planner, ulong epoch)
    {
        if (_accounts.TryGetValue(planner, out var account) && account.Epoch >= epoch) return account.Epoch == epoch ? account : null;
        Remove(planner);
        return _accounts[planner] = new Account(epoch, new PlannerBids(planner, _fairShares, _aging));
    }

    private void Remove(NodeId planner)
    {
        if (_accounts.Remove(planner, out var account)) account.Bids.Clear();
    }

    /// <summary>The credit counters and demand of one planner, for one of its epochs.</summary>
    private sealed class Account(ulong epoch, PlannerBids bids)
    {
        private (long Granted, int Demand) _lastRecall;

        public ulong Epoch => epoch;
        public PlannerBids Bids => bids;
        public SlotLoad LastReportedLoad { get; set; }

        /// <summary>The number of slots that the planner needs for its waiting tasks, including the credits that it already has.</summary>
        public int Demand { get; set; }

        /// <summary>The number of further credits that the planner would like to keep while no other planner needs them.</summary>
        public int Reserve { get; set; }
        public long Granted { get; set; }
        public long Used { get; set; }
        public long Returned { get; set; }

        /// <summary>True if the planner must be sent a <c>CreditGrant</c>.</summary>
        public bool IsDirty { get; set; }

        /// <summary>True if <c>WithdrawExcess</c> has taken back a credit, so the next message must be a recall.</summary>
        public bool IsWithdrawn { get; set; }

        /// <summary>False from a recall until the next call of <c>RecallAgain</c>.</summary>
        public bool MayRecallAgain { get; set; } = true;
        public long Outstanding => Granted - Used - Returned;

        /// <summary>The number of the planner's credits for which it has no task.</summary>
        public long Surplus => Math.Max(0, Outstanding - Demand);

        // Until `RecallAgain`, a recall is repeated only if the counts have changed and the planner has a surplus. A planner that keeps its
        // credits after a recall is about to spend them.
        public bool ShouldRecall => Outstanding > 0 && (MayRecallAgain || (Outstanding > Demand && _lastRecall != (Granted, Demand)));
        public bool HasUnmetDemand => Demand > Outstanding;
        public bool WantsReserve => Demand + Reserve > Outstanding;

        // The number of `RecallAgain` calls since an unanswered recall, plus 1. It is 0 if no recall is unanswered.
        public int UnansweredRecallTicks { get; set; }

        // A planner that is slow to reply may have stalled, so it is served last.
        public bool IsSlow => UnansweredRecallTicks > 2;

        public bool Precedes(Account other) => IsSlow == other.IsSlow ? SortKey.CompareTo(other.SortKey) < 0 : other.IsSlow;

        // A planner with fewer credits goes before one with an older task. All executors receive the same bids, so by age alone each would
        // give all its free slots to one planner, which would return most of them while the others wait.
        private (byte Priority, long Turn, long Outstanding, long SinceMs) SortKey
        {
            get
            {
                var order = bids.Order;
                return ((byte)order.Priority, order.Turn, Outstanding, order.SinceMs);
            }
        }

        // Returns true if the spare slots that the planner was waiting for went to others, a preemption has ended, or there is now
        // something to preempt.
        public bool NeedsLoadUpdate(SlotLoad load) =>
            HasUnmetDemand && ((LastReportedLoad.Spare > 0 && load.Spare == 0) || (LastReportedLoad.IsPreempting && !load.IsPreempting)
                || (load.Lowest != LastReportedLoad.Lowest && load.YieldsTo(bids.Order.Priority)));

        public void RecordRecall() =>
            (_lastRecall, MayRecallAgain, UnansweredRecallTicks) = ((Granted, Demand), false, Math.Max(1, UnansweredRecallTicks));

        // Cancels the unused credits of a planner that has stalled. If it still dispatches with these credits, each attempt runs if a slot
        // is free, and is rejected otherwise.
        public void WriteOff() => (Granted, Demand, UnansweredRecallTicks) = (Used + Returned, 0, 0);
    }
}
