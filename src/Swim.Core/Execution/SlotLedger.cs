using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;

namespace Swim.Core.Execution;

/// <summary>
/// An executor's account of its slots: each free one is granted as a credit to one planner at a time, in turn. Both sides count
/// what was ever granted, used and given back, so a lost, doubled or late message is mended by the next.
/// </summary>
public sealed class SlotLedger(int slots)
{
    /// <summary>Whoever did not answer a recall after so many calls of <see cref="RecallAgain"/> loses what it holds.</summary>
    public const int SilentMax = 8;

    private readonly SortedDictionary<NodeId, Account> _accounts = [];
    private NodeId _lastServed;

    /// <summary>True while nothing is granted and everything is recalled.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>How many tasks may run at once.</summary>
    public int Slots => slots;

    /// <summary>Credits granted that were neither used nor given back.</summary>
    public long Outstanding => _accounts.Values.Sum(static account => account.Outstanding);

    /// <summary>Credits that planners need for waiting tasks, and were not granted.</summary>
    public long Unmet => _accounts.Values.Sum(static account => Math.Max(0, account.Demand - account.Outstanding));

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
    }

    /// <summary>A dispatch took one of the planner's credits.</summary>
    public void OnDispatch(NodeId planner, ulong plannerEpoch, long used)
    {
        if (Open(planner, plannerEpoch) is not { } account) return;
        account.Used = Math.Max(account.Used, used);
        account.Granted = Math.Max(account.Granted, account.Used + account.Returned);
    }

    /// <summary>Closes the accounts of planners that are gone, or gone and back with a new epoch: what they held is free again.</summary>
    public void Keep(Placement placement)
    {
        foreach (var (planner, account) in _accounts.ToList())
        {
            if (placement.IsDown(planner) || placement.EpochOf(planner) > account.Epoch) _accounts.Remove(planner);
        }
    }

    /// <summary>
    /// Grants free slots in turn, to those that need one before those that would like one in reserve, and gives the accounts to tell:
    /// planner, its epoch, granted so far, and whether it should give back what it does not need.
    /// </summary>
    public IEnumerable<(NodeId Planner, ulong Epoch, long Granted, bool Recall)> Grant(int running) => GrantOf(slots - running);

    /// <summary>The same where slots come and go: so many are <paramref name="idle"/> now.</summary>
    public IEnumerable<(NodeId Planner, ulong Epoch, long Granted, bool Recall)> GrantOf(int idle)
    {
        if (IsClosed) return Tell(recall: true);
        var free = idle - (InjectedBugs.Is(Mutant.CreditsTwice) ? 0 : (int)Math.Min(slots, Outstanding));
        while (free > 0 && (NextInTurn(static account => account.Needs) ?? NextInTurn(static account => account.Wishes)) is { } next)
        {
            next.Account.Granted++;
            next.Account.IsDirty = true;
            _lastServed = next.Planner;
            free--;
        }

        return Tell(free <= 0 && _accounts.Values.Any(static account => account.Needs));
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
            if (account.Silent > 0 && account.Silent++ >= SilentMax) account.WriteOff();
            account.IsAskedAnew = true;
        }
    }

    // Recalls only for somebody in need, or when closed: two that both like a reserve would else take it from each other for ever.
    // A planner gives back what it has no task for, and says how it stands.
    private List<(NodeId Planner, ulong Epoch, long Granted, bool Recall)> Tell(bool recall)
    {
        var told = new List<(NodeId, ulong, long, bool)>();
        foreach (var (planner, account) in _accounts)
        {
            var isRecalled = recall && account.CanSpare;
            if (!account.IsDirty && !isRecalled) continue;
            account.IsDirty = false;
            if (isRecalled) account.NoteRecall();
            told.Add((planner, account.Epoch, account.Granted, isRecalled));
        }

        return told;
    }

    private (NodeId Planner, Account Account)? NextInTurn(Func<Account, bool> wants)
    {
        (NodeId, Account)? first = null;
        foreach (var (planner, account) in _accounts)
        {
            if (!wants(account)) continue;
            if (planner > _lastServed) return (planner, account);
            first ??= (planner, account);
        }

        return first;
    }

    private Account? Open(NodeId planner, ulong epoch)
    {
        if (_accounts.TryGetValue(planner, out var account) && account.Epoch >= epoch) return account.Epoch == epoch ? account : null;
        return _accounts[planner] = new Account(epoch);
    }

    private sealed class Account(ulong epoch)
    {
        private (long Granted, int Demand) _recalled;

        public ulong Epoch => epoch;
        public int Demand { get; set; }
        public int Reserve { get; set; }
        public long Granted { get; set; }
        public long Used { get; set; }
        public long Returned { get; set; }
        public bool IsDirty { get; set; }
        public bool IsAskedAnew { get; set; } = true;
        public long Outstanding => Granted - Used - Returned;

        // Asked once for the same: who keeps it has set it aside.
        public bool CanSpare => Outstanding > 0 && (IsAskedAnew || (Outstanding > Demand && _recalled != (Granted, Demand)));
        public bool Needs => Demand > Outstanding;
        public bool Wishes => Demand + Reserve > Outstanding;

        // 0 while no recall is unanswered.
        public int Silent { get; set; }

        public void NoteRecall() => (_recalled, IsAskedAnew, Silent) = ((Granted, Demand), false, Math.Max(1, Silent));

        // Its planner stands still. What it dispatches all the same runs if a slot is free, or goes back, once for each credit.
        public void WriteOff() => (Granted, Silent) = (Used + Returned, 0);
    }
}
