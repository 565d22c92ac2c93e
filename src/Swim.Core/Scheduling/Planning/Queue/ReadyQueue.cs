using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The tasks of a planner that have passed their limits and are waiting only for a slot. Tasks that can use the same slots form one line
/// (sub-queue), which <c>FairQueue</c> divides into lanes by priority and fairness key. A task isn't bound to a node while it waits: it
/// leaves the queue when a credit (a promised free slot) for its line arrives. The queue is only in memory.
/// </summary>
internal sealed class ReadyQueue(TurnContext turn, CellStore store, SlotOfferTable offers)
{
    private readonly DeadlineQueue _waitTimeouts = new(turn) { IgnoresJumps = true };
    private long _homesVersion;

    public SlotQueue Tasks { get; } = new(turn.Settings.Aging, static preference => preference.Pool);

    /// <summary>The earliest time at which a task has waited too long for a slot.</summary>
    public long NextTicks => _waitTimeouts.NextTicks;

    /// <summary>Adds a task. A task that is already queued keeps its position, unless its fairness key has changed.</summary>
    public void Enter(ResolvedTaskOptions options)
    {
        var queued = Tasks.Find(options.Ref);
        if (queued?.Precedence.Key == options.Precedence.Key) return;
        Tasks.Enter(options.Ref, PreferenceOf(options), options.Precedence);
        if (queued is null && options.Task.Scheduling.Placement is { Fallback: not Fallback.Queue } rule)
            _waitTimeouts.Add(options.Ref, rule.Wait);
    }

    /// <summary>Returns true if some worker or node could run the task, whether or not it has a free slot now.</summary>
    public bool IsServed(ResolvedTaskOptions options) => HasSlots(PreferenceOf(options));

    /// <summary>Raises the priority of the tasks that have waited long enough.</summary>
    public void Age() => Tasks.Age(turn.Now.WallMs, HasSlots);

    /// <summary>Removes a task if it is queued.</summary>
    public void Leave(TaskRef task)
    {
        Tasks.Leave(task);
        _waitTimeouts.Remove(task);
    }

    /// <summary>
    /// Removes and returns the first task for which there is a credit, or else a task whose wait has timed out. Returns null if there is
    /// neither.
    /// </summary>
    public DequeuedTask? TakeNext(WorkStealingScheduler credits)
    {
        if (Tasks.Count == 0) return null;
        if (_homesVersion != offers.Version) UpdateHomeNodes();
        var next = Tasks.Next(credits.HasCreditFor, credits.TakeFavoredKey());
        var priority = next?.Lane.Order.Priority ?? default;
        if (next is not null) Tasks.Serve(next);
        if ((next?.Item ?? _waitTimeouts.TakeDue()) is not { } task) return null;
        Leave(task);
        return new DequeuedTask(task, next?.Line.Key, priority);
    }

    /// <summary>
    /// Returns, for each given task that is queued, how many tasks of the same pool are ahead of it by priority and arrival.
    /// </summary>
    public Dictionary<TaskRef, int> AheadOf(IEnumerable<TaskRef> tasks) => tasks.Select(Tasks.Find).OfType<SlotQueue.Entry>()
        .GroupBy(static entry => entry.Line.Scope).SelectMany(pool => AheadOf(pool.Key, [.. pool.OrderBy(OrderOf)])).ToDictionary();

    private bool HasSlots(SlotPreference preference) =>
        offers.RankingFor(preference).All.Any(static candidate => candidate.Offer.Slots > 0);

    // Determines which slots the task may use, given the current members and workers.
    private SlotPreference PreferenceOf(ResolvedTaskOptions options)
    {
        var rule = options.Task.Scheduling.Placement;
        var preference = new SlotPreference(options.Task.Need, rule.Prefer, Strategy: rule.Strategy) { Version = options.Version };
        return options.Affinity is { } affinity
            ? preference with { Home = offers.HomeOf(preference, affinity), Locality = rule.Locality }
            : preference;
    }

    // This takes one pass over the queue, however many tasks are requested. Each queued task is counted in the gap between two requested
    // ones.
    private IEnumerable<(TaskRef, int)> AheadOf(string pool, List<SlotQueue.Entry> entries)
    {
        var (orders, between) = (entries.ConvertAll(OrderOf), new int[entries.Count + 1]);
        var lanes = Tasks.Lines.Where(line => line.Scope == pool).SelectMany(static line => line.Lanes);
        foreach (var index in lanes.SelectMany(static lane => lane.Entries).Select(entry => orders.BinarySearch(OrderOf(entry))))
            between[index < 0 ? ~index : index + 1]++;
        for (int index = 0, ahead = 0; index < entries.Count; index++) yield return (entries[index].Item, ahead += between[index]);
    }

    private QueueOrder OrderOf(SlotQueue.Entry entry) => new(Tasks.AgedPriorityOf(entry), 0, entry.Arrival.SinceMs, entry.Arrival.Number);

    // A task's home node, the one that its affinity key prefers, depends on the members and workers. So tasks may have to change lines when
    // those change.
    private void UpdateHomeNodes()
    {
        _homesVersion = offers.Version;
        var lanes = Tasks.Lines.Where(static line => line.Key.Home is not null).SelectMany(static line => line.Lanes);
        foreach (var entry in lanes.SelectMany(static lane => lane.Entries).ToList())
        {
            if (store.Find(entry.Item.Workflow) is not { Run: { } run } cells) continue;
            var preference = PreferenceOf(new ResolvedTaskOptions(cells, run.Definition.Tasks[entry.Item.Task], turn.Now, declared: null));
            if (preference != entry.Line.Key) Tasks.Enter(entry.Item, preference, entry.Precedence);
        }
    }
}

/// <summary>A task that has just been taken from the ready queue.</summary>
/// <param name="Task">The task.</param>
/// <param name="Preference">The slots for which there is a credit, or null if the task has waited too long for one.</param>
/// <param name="Priority">The task's current priority, including aging.</param>
internal sealed record DequeuedTask(TaskRef Task, SlotPreference? Preference, Priority Priority);
