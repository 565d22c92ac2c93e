using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// The slots that executors promised this planner: a claim is written only against one in hand. Some are kept in reserve, so that a ready
/// task starts at once; all planners together like one for each slot. While tasks wait, the nearest executors are asked for more, and many
/// more of them each time that those who were asked have answered and tasks still wait.
/// </summary>
internal sealed class CreditBook
{
    /// <summary>On so many executors besides its own node a planner keeps slots in reserve; these it asks first.</summary>
    public const int NeighboursMax = 4;

    /// <summary>So many times more are asked with each step.</summary>
    public const int WidenBy = 8;

    // What was said is said again after a few seconds at most, however many are asked: it may have been lost.
    private const int LookFactorMax = 8;

    // More are asked for as soon as tasks wait.
    private const int ReserveMax = 256;

    // The others are many, and looked after less often where they say nothing.
    private static readonly TimeSpan OthersPeriod = TimeSpan.FromMilliseconds(20);

    // Looked through with each input: a list gives its entries without an enumerator.
    private readonly SortedList<NodeId, CreditAccount> _accounts = [];
    private Placement? _placement;
    private NodeId[] _executors = [];
    private int _asked;
    private long _othersDue;

    /// <summary>The same for the slots of workers.</summary>
    public PoolCredits Pools { get; } = new();

    /// <summary>True when a slot is in hand for a task with that need.</summary>
    public bool HasFor(TaskNeed need) => Choose(0, need).Executor != NodeId.None;

    /// <summary>Whose slot a task gets, of those in hand; default where there is none.</summary>
    public SlotSource Choose(ulong taskHash, TaskNeed need)
    {
        if (need.IsForWorker) return Pools.Choose(taskHash, need);
        var executor = Choose(taskHash, need.Tool);
        return executor == NodeId.None ? default : new SlotSource(executor, _accounts[executor].Epoch);
    }

    /// <summary>
    /// Who is to run a task, of those of whom a slot is in hand: a hash of both decides, which spreads the tasks of a workflow by the
    /// weights of the nodes. None where there is none.
    /// </summary>
    private NodeId Choose(ulong taskHash, string tool)
    {
        var (best, chosen) = (0UL, NodeId.None);
        for (var at = 0; at < _accounts.Count; at++)
        {
            if (_accounts.GetValueAtIndex(at).Available <= 0) continue;
            var executor = _accounts.GetKeyAtIndex(at);
            if (!_placement!.MayRun(executor, tool)) continue;
            var hash = HighestHash(executor, taskHash);
            if (chosen == NodeId.None || hash > best) (best, chosen) = (hash, executor);
        }

        return chosen;
    }

    // Rendezvous hashing (Thaler, Ravishankar 1998): one hash for each unit of weight.
    private ulong HighestHash(NodeId executor, ulong taskHash)
    {
        var (highest, weight) = (0UL, _placement!.WeightOf(executor));
        for (var unit = 0; unit < weight; unit++) highest = Math.Max(highest, StableHash.Of(executor.Value, taskHash, (ulong)unit));
        return highest;
    }

    /// <summary>Uses a slot; gives the count of used ones, this one included, or 0 when there is none.</summary>
    public long TryUse(SlotSource slot) => Find(slot)?.TryUse() ?? 0;

    /// <summary>Sets a slot aside, to be used or let go later; false when there is none.</summary>
    public bool TryHold(SlotSource slot)
    {
        if (Find(slot) is not { Available: > 0 } account) return false;
        account.Held++;
        return true;
    }

    /// <summary>Uses a slot that was set aside; as <see cref="TryUse"/>.</summary>
    public long UseHeld(SlotSource slot)
    {
        Unhold(slot);
        return TryUse(slot);
    }

    /// <summary>A slot that was set aside is free again; nothing where its account has ended.</summary>
    public void Unhold(SlotSource slot)
    {
        if (Find(slot) is { } account) account.Held = Math.Max(0, account.Held - 1);
    }

    /// <summary>An executor promises slots, or asks for some back.</summary>
    public void OnGrant(NodeId executor, ulong plannerEpoch, CreditGrant grant)
    {
        if (grant.PlannerEpoch != plannerEpoch) return;
        var slot = new SlotSource(executor, grant.ExecutorEpoch, grant.Group);
        if (slot.Group != 0) Pools.OnGrant(slot, grant);
        else Find(slot)?.OnGrant(grant);
    }

    /// <summary>
    /// The members changed. An account ends only with the executor's epoch: counters that began anew within it would not fit those that
    /// the executor keeps.
    /// </summary>
    public void Follow(Placement placement)
    {
        if (ReferenceEquals(placement, _placement)) return;
        _placement = placement;
        Pools.Follow(placement);
        // Each planner begins with another one: itself, or who comes next.
        var all = placement.Executors.ToList();
        _executors = [.. all.Where(executor => executor >= placement.Self), .. all.Where(executor => executor < placement.Self)];
        foreach (var (executor, account) in _accounts.ToList())
        {
            if (placement.EpochOf(executor) != account.Epoch) _accounts.Remove(executor);
            account.Rank = Array.IndexOf(_executors, executor) is >= 0 and var rank ? rank : int.MaxValue;
        }

        // Also those that come, or come back, while tasks wait.
        Open(Math.Max(_asked, NeighboursMax + 1));
        _othersDue = 0;
    }

    /// <summary>Tells executors what is wanted of them, where they do not know. For who waits in the queue no slot is in hand.</summary>
    public void Tell(Now now, ReadyQueue queue, Outbox outbox)
    {
        Pools.Tell(now, queue, outbox);
        Widen(now, queue);
        var withOthers = now.Ticks >= _othersDue;
        if (withOthers) _othersDue = now.After(OthersPeriod);
        for (var at = 0; at < _accounts.Count; at++)
        {
            var (executor, account) = (_accounts.GetKeyAtIndex(at), _accounts.GetValueAtIndex(at));
            if (withOthers || account.IsHeard || account.Rank <= NeighboursMax) Tell(now, executor, account, queue, outbox);
        }
    }

    private void Tell(Now now, NodeId executor, CreditAccount account, ReadyQueue queue, Outbox outbox)
    {
        if (_placement!.IsDown(executor)) return;
        var slots = _placement.SlotsOf(executor);
        var waiting = account.Rank < _asked ? Math.Min(slots, WaitingFor(executor, queue)) : 0;
        var said = account.Settle(
            now, _placement.Epoch, waiting, ReserveOf(executor, account.Rank, slots), Math.Min(LookFactorMax, 1 + (_asked / WidenBy)));
        if (said is not null) outbox.Add(new SendToPeer(executor, said));
    }

    private int WaitingFor(NodeId executor, ReadyQueue queue) =>
        queue.Count == 0 ? 0 : queue.CountOf(need => !need.IsForWorker && _placement!.MayRun(executor, need.Tool));

    private void Widen(Now now, ReadyQueue queue)
    {
        if (queue.Count == 0 || queue.CountOf(static need => !need.IsForWorker) == 0) _asked = 0;
        else if (_asked == 0) _asked = NeighboursMax + 1;
        else if (_asked < _executors.Length && !_accounts.Values.Any(account => account.IsAwaited(now)))
        {
            Open(_asked *= WidenBy);
            _othersDue = 0;
        }
    }

    private void Open(int count)
    {
        for (var rank = 0; rank < Math.Min(count, _executors.Length); rank++)
            _accounts.TryAdd(_executors[rank], new CreditAccount(_placement!.EpochOf(_executors[rank])) { Rank = rank });
    }

    // Half of a node's slots for its own planner, and all of them where there is no other; the rest for those whose neighbour it is.
    private int ReserveOf(NodeId executor, int rank, int allSlots)
    {
        if (rank > NeighboursMax) return 0;
        var slots = Math.Min(ReserveMax, allSlots);
        var neighbours = Math.Min(NeighboursMax, _executors.Length - 1);
        if (executor == _placement!.Self) return neighbours == 0 ? slots : slots - (slots / 2);
        return Math.Max(1, slots / 2 / Math.Max(1, neighbours));
    }

    private CreditAccount? Find(SlotSource slot) => slot.Group != 0 ? Pools.Find(slot)
        : _accounts.TryGetValue(slot.Executor, out var account) && account.Epoch == slot.Epoch ? account : null;
}
