using Swim.Core.Cells;
using Swim.Core.Planning.Credits;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>
/// The tasks of a planner that have passed their limits and are waiting only for a slot. Tasks that can use the same slots form one line. A
/// task isn't bound to a node while it waits: it leaves the queue when a credit (a promised free slot) for its line arrives. The queue is
/// only in memory.
/// </summary>
internal sealed class ReadyQueue(ReplicaCall call, CellStore store, Offers offers)
{
    private readonly Deadlines _deadlines = new(call) { IgnoresJumps = true };
    private long _homesVersion;

    public SlotQueue Tasks { get; } = new(call.Settings.Aging, static wish => wish.Pool);

    /// <summary>The earliest time at which a task has waited too long for a slot.</summary>
    public long NextTicks => _deadlines.NextTicks;

    /// <summary>Adds a task. A task that is already queued keeps its position.</summary>
    public void Enter(TaskTerms terms)
    {
        if (Tasks.Find(terms.Ref) is not null) return;
        Tasks.Enter(terms.Ref, WishOf(terms), terms.Precedence);
        if (terms.Task.Scheduling.Placement is { Fallback: not Fallback.Queue } rule) _deadlines.Add(terms.Ref, rule.Wait);
    }

    public bool HasWorkerFor(TaskTerms terms) => offers.For(WishOf(terms)).All.Any(static one => one.Offer.Group?.Slots > 0);

    /// <summary>Removes a task if it is queued.</summary>
    public void Leave(TaskRef task)
    {
        Tasks.Leave(task);
        _deadlines.Remove(task);
    }

    /// <summary>
    /// Removes and returns the first task for which there is a credit, or else a task whose wait has timed out. Returns null if there is
    /// neither.
    /// </summary>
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

    /// <summary>
    /// Returns, for each given task that is queued, how many tasks of the same pool are ahead of it by priority and arrival.
    /// </summary>
    public Dictionary<TaskRef, int> AheadOf(IEnumerable<TaskRef> tasks) => tasks.Select(Tasks.Find).OfType<SlotQueue.Entry>()
        .GroupBy(static entry => entry.Line.Scope).SelectMany(pool => AheadOf(pool.Key, [.. pool.OrderBy(OrderOf)])).ToDictionary();

    // Determines which slots the task may use, given the current members and workers.
    private SlotWish WishOf(TaskTerms terms)
    {
        var rule = terms.Task.Scheduling.Placement;
        var wish = new SlotWish(terms.Task.Need, rule.Prefer, Strategy: rule.Strategy) { Version = terms.Version };
        return terms.Affinity is { } place ? wish with { Home = offers.HomeOf(wish, place), Locality = rule.Locality } : wish;
    }

    // This takes one pass over the queue, however many tasks are requested. Each queued task is counted in the gap between two requested
    // ones.
    private IEnumerable<(TaskRef, int)> AheadOf(string pool, List<SlotQueue.Entry> asked)
    {
        var (orders, between) = (asked.ConvertAll(OrderOf), new int[asked.Count + 1]);
        var lanes = Tasks.Lines.Where(line => line.Scope == pool).SelectMany(static line => line.Lanes);
        foreach (var at in lanes.SelectMany(static lane => lane.Entries).Select(entry => orders.BinarySearch(OrderOf(entry))))
            between[at < 0 ? ~at : at + 1]++;
        for (int at = 0, ahead = 0; at < asked.Count; at++) yield return (asked[at].Item, ahead += between[at]);
    }

    private QueueOrder OrderOf(SlotQueue.Entry entry) => new(Tasks.Aged(entry), 0, entry.Arrival.SinceMs, entry.Arrival.Number);

    // A task's home node depends on the members and workers, so tasks may have to change lines when those change.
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

/// <summary>A task that has just been taken from the ready queue.</summary>
/// <param name="Task">The task.</param>
/// <param name="Wish">The slots for which there is a credit, or null if the task has waited too long for one.</param>
/// <param name="Priority">The task's current priority, including aging.</param>
internal sealed record Turn(TaskRef Task, SlotWish? Wish, Priority Priority);
