using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// The slots that groups of workers promised this planner. As in <see cref="CreditBook"/>, the nearest are asked first, and more of them
/// while tasks still wait. Groups that nothing is wanted of cost nothing.
/// </summary>
internal sealed class PoolCredits
{
    private const int AskedFirst = CreditBook.NeighboursMax + 1;
    private const int ReserveMax = 256;

    // While more groups than this are asked, demand is counted every period and not with each input.
    private const int FewMax = 64;
    private static readonly TimeSpan CountPeriod = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReserveKept = TimeSpan.FromSeconds(30);

    // All of which credits are wanted or in hand; and of those, the ones that are asked or have just said something.
    private readonly List<PoolOffer> _active = [];
    private readonly List<PoolOffer> _urgent = [];
    private Dictionary<TaskNeed, int> _asked = [];
    private Placement? _placement;
    private long _countDue;
    private long _sweepDue;

    /// <summary>The groups.</summary>
    public PoolOffers Offers { get; } = new();

    /// <summary>The members changed.</summary>
    public void Follow(Placement placement) => Offers.Follow(_placement = placement);

    /// <summary>The account with a group; null where that is no more.</summary>
    public CreditAccount? Find(SlotSource source) => Offers.Find(source)?.Account;

    /// <summary>An executor promises slots of a group, or asks for some back.</summary>
    public void OnGrant(SlotSource source, CreditGrant grant)
    {
        if (Offers.Find(source) is not { } offer) return;
        offer.Account.OnGrant(grant);
        Activate(offer);
    }

    /// <summary>Of the slots in hand that meet the need, the one that a hash chooses; default where there is none.</summary>
    public SlotSource Choose(ulong taskHash, TaskNeed need)
    {
        var (best, chosen) = (0UL, default(SlotSource));
        foreach (var offer in Offers.Meeting(need))
        {
            if (!offer.IsActive || offer.Account.Available <= 0) continue;
            var hash = StableHash.Of(offer.Source.Executor.Value, taskHash, (ulong)offer.Source.Group);
            if (hash >= best) (best, chosen) = (hash, offer.Source);
        }

        return chosen;
    }

    /// <summary>Tells executors what is wanted of their workers, where they do not know.</summary>
    public void Tell(Now now, ReadyQueue queue, Outbox outbox)
    {
        if (Offers.Directory.Catalogs.IsEmpty || (_urgent.Count > FewMax && now.Ticks < _countDue)) return;
        _countDue = now.After(CountPeriod);
        CountDemand(now, queue);
        foreach (var offer in _urgent) offer.IsUrgent = Settle(now, offer, outbox) && offer.IsUsable && offer.Account.IsAsking;
        _urgent.RemoveAll(static offer => !offer.IsUrgent);
        if (now.Ticks < _sweepDue) return;
        _sweepDue = now.After(SweepPeriod);
        foreach (var offer in _active) offer.IsActive = offer.IsUrgent || Settle(now, offer, outbox);
        _active.RemoveAll(static offer => !offer.IsActive);
    }

    private void CountDemand(Now now, ReadyQueue queue)
    {
        foreach (var offer in _urgent) offer.Waiting = 0;
        if (queue.Count == 0) _asked.Clear();
        else _asked = queue.Lines.Where(static line => line.Need.IsForWorker).ToDictionary(line => line.Need, line => Ask(now, line));
    }

    // Gives how many groups are asked for this line.
    private int Ask(Now now, (TaskNeed Need, int Count) line)
    {
        var offers = Offers.Meeting(line.Need);
        if (!_asked.TryGetValue(line.Need, out var asked)) asked = AskedFirst;
        else if (asked < offers.Count && !offers.Take(asked).Any(offer => offer.Account.IsAwaited(now))) asked *= CreditBook.WidenBy;
        for (var rank = 0; rank < Math.Min(asked, offers.Count); rank++)
        {
            Activate(offers[rank]);
            offers[rank].Waiting += line.Count;
            if (rank < AskedFirst) offers[rank].ReserveUntilTicks = now.After(ReserveKept);
        }

        return asked;
    }

    private void Activate(PoolOffer offer)
    {
        if (!offer.IsActive) _active.Add(offer);
        if (!offer.IsUrgent) _urgent.Add(offer);
        (offer.IsActive, offer.IsUrgent) = (true, true);
    }

    // False once there is nothing left to look after.
    private bool Settle(Now now, PoolOffer offer, Outbox outbox)
    {
        if (!offer.IsUsable && Offers.Find(offer.Source) is null) return false;
        if (!offer.IsUsable && _placement!.IsDown(offer.Source.Executor)) return true;
        var share = offer.Group.Slots / Math.Max(1, _placement!.LiveMembers);
        var reserve = offer.IsUsable && now.Ticks < offer.ReserveUntilTicks ? Math.Min(ReserveMax, share) : 0;
        var seldom = _urgent.Count > FewMax ? CreditBook.WidenBy : 1;
        if (offer.Account.Settle(now, _placement.Epoch, Math.Min(offer.Waiting, offer.Group.Slots), reserve, seldom) is { } demand)
            outbox.Add(new SendToPeer(offer.Source.Executor, demand with { Group = offer.Source.Group }));
        return !offer.Account.IsAtRest;
    }
}
