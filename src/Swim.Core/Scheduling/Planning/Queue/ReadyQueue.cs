using Swim.Core.Cells;
using Swim.Core.Planning.Credits;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>The ready tasks of a planner that wait only for a slot; in memory only.</summary>
internal sealed class ReadyQueue(ReplicaCall call, CellStore store, Offers offers)
{
    private readonly Deadlines _deadlines = new(call) { IgnoresJumps = true };
    private long _homesVersion;

    public SlotQueue Tasks { get; } = new(call.Settings.Aging, static wish => wish.Pool);

    /// <summary>When the first task has waited too long for a slot.</summary>
    public long NextTicks => _deadlines.NextTicks;

    /// <summary>Takes in a task; one that waits already keeps its place.</summary>
    public void Enter(TaskTerms terms)
    {
        if (Tasks.Find(terms.Ref) is not null) return;
        Tasks.Enter(terms.Ref, WishOf(terms), terms.Precedence);
        if (terms.Task.Scheduling.Placement is { Fallback: not Fallback.Queue } rule) _deadlines.Add(terms.Ref, rule.Wait);
    }

    public bool HasWorkerFor(TaskTerms terms) => offers.For(WishOf(terms)).All.Any(static one => one.Offer.Group?.Slots > 0);

    /// <summary>The task waits no more; nothing where it did not.</summary>
    public void Leave(TaskRef task)
    {
        Tasks.Leave(task);
        _deadlines.Remove(task);
    }

    /// <summary>Takes out the first task for which a slot is in hand, or else one that may wait no longer; null for neither.</summary>
    public Turn? TakeNext(CreditBook credits)
    {
        if (Tasks.Count == 0) return null;
        if (_homesVersion != offers.Version) Rehome();
        var next = Tasks.Next(credits.HasFor, credits.TakeFavoured());
        var priority = next?.Lane.Order.Priority ?? default;
        if (next is not null) Tasks.Serve(next);
        if ((next?.Item ?? _deadlines.TakeDue()) is not { } task) return null;
        Leave(task);
        return new Turn(task, next?.Line.Key, priority);
    }

    /// <summary>For those that wait: how many for the same pool have a higher priority, or the same and came earlier.</summary>
    public Dictionary<TaskRef, int> AheadOf(IEnumerable<TaskRef> tasks) => tasks.Select(Tasks.Find).OfType<SlotQueue.Entry>()
        .GroupBy(static entry => entry.Line.Scope).SelectMany(pool => AheadOf(pool.Key, [.. pool.OrderBy(OrderOf)])).ToDictionary();

    // Which slots the task may have, as members and workers are now.
    private SlotWish WishOf(TaskTerms terms)
    {
        var rule = terms.Task.Scheduling.Placement;
        var wish = new SlotWish(terms.Task.Need, rule.Prefer, Strategy: rule.Strategy) { Version = terms.Version };
        return terms.Affinity is { } place ? wish with { Home = offers.HomeOf(wish, place), Locality = rule.Locality } : wish;
    }

    // One pass over the queue, however many are asked for.
    private IEnumerable<(TaskRef, int)> AheadOf(string pool, List<SlotQueue.Entry> asked)
    {
        var (orders, between) = (asked.ConvertAll(OrderOf), new int[asked.Count + 1]);
        var lanes = Tasks.Lines.Where(line => line.Scope == pool).SelectMany(static line => line.Lanes);
        foreach (var at in lanes.SelectMany(static lane => lane.Entries).Select(entry => orders.BinarySearch(OrderOf(entry))))
            between[at < 0 ? ~at : at + 1]++;
        for (int at = 0, ahead = 0; at < asked.Count; at++) yield return (asked[at].Item, ahead += between[at]);
    }

    private QueueOrder OrderOf(SlotQueue.Entry entry) => new(Tasks.Aged(entry), 0, entry.Arrival.SinceMs, entry.Arrival.Number);

    private void Rehome()
    {
        _homesVersion = offers.Version;
        var lanes = Tasks.Lines.Where(static line => line.Key.Home is not null).SelectMany(static line => line.Lanes);
        foreach (var entry in lanes.SelectMany(static lane => lane.Entries).ToList())
        {
            if (store.Find(entry.Item.Workflow) is not { Run: { } run } cells) continue;
            var wish = WishOf(new TaskTerms(cells, run.Definition.Tasks[entry.Item.Task], call.Now));
            if (wish != entry.Line.Key) Tasks.Enter(entry.Item, wish, entry.Precedence);
        }
    }
}

/// <summary>A task that has left the queue.</summary>
/// <param name="Task">Which.</param>
/// <param name="Wish">For which a slot is in hand; null where the task has waited too long for one.</param>
/// <param name="Priority">Its priority by now.</param>
internal sealed record Turn(TaskRef Task, SlotWish? Wish, Priority Priority);
