using Swim.Core.Contract;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Holds one planner's circuit breakers and the tasks that they block. After a pause, an open breaker lets one task through, called the
/// probe, to test the service. Each planner has its own breakers, in memory only, so checking a breaker needs no message. Design:
/// docs/internals/execution.md.
/// </summary>
internal sealed class CircuitBreakerTable(TurnContext turn, DeadlineQueue timers)
{
    // A breaker's category can come from user input, so their number is limited. Tasks of further categories have no breaker until idle
    // ones expire.
    private const int CountMax = 10_000;
    private static readonly TimeSpan IdleExpiry = TimeSpan.FromMinutes(10);

    private readonly Dictionary<BreakerName, Entry> _breakers = [];
    private readonly Dictionary<TaskRef, (Entry Entry, BlockedTask Blocked)> _blockedTasks = [];

    /// <summary>The times at which blocked tasks may become probes.</summary>
    public IEnumerable<long> ProbeTicks => _breakers.Values.Where(static entry => entry.Waiting.Count > 0)
        .Select(static entry => entry.Breaker.ProbeTicks(entry.Waiting.First!.IsRetry));

    /// <summary>The tasks that are blocked by a breaker.</summary>
    public IEnumerable<TaskRef> BlockedTasks => _blockedTasks.Keys;

    /// <summary>Returns true if the task has no breaker, or its breaker allows the attempt.</summary>
    public bool TryPass(ResolvedTaskOptions options, int attempt) =>
        FindOrCreate(options.Breaker) is not { } entry
            || entry.Breaker.TryPass(turn.Now, isRetry: attempt > 1 && entry.Probe != options.Ref);

    /// <summary>Blocks a task until its breaker closes or chooses it as a probe. The caller has released the task's limits.</summary>
    public void Block(ResolvedTaskOptions options, int attempt)
    {
        var entry = FindOrCreate(options.Breaker)!;
        Leave(options.Ref);
        _blockedTasks[options.Ref] = (entry, entry.Waiting.Add(options.Ref, attempt));
    }

    public void Leave(TaskRef task)
    {
        if (_blockedTasks.Count > 0 && _blockedTasks.Remove(task, out var blocked)) blocked.Entry.Waiting.Remove(blocked.Blocked);
    }

    /// <summary>Records that an attempt was claimed. Returns the callback for its outcome, or null if the task has no breaker.</summary>
    public Action<AttemptHealth>? OnClaimed(ResolvedTaskOptions options, int attempt)
    {
        if (FindOrCreate(options.Breaker) is not { } claimedUnder) return null;
        claimedUnder.Probe = null;
        var era = claimedUnder.Breaker.OnClaimed(turn.Now);
        return health =>
        {
            // An attempt that hangs can outlast the expiry of its breaker. Its failure must then count against the new breaker, whose eras
            // (the periods between its transitions) start at 0.
            if (FindOrCreate(claimedUnder.Name) is not { } entry) return;
            entry.Breaker.OnEnded(turn.Now, entry == claimedUnder ? era : 0, health, isRetry: attempt > 1);
            Wake(entry);
        };
    }

    /// <summary>Describes the breaker that blocks a task, for users. Returns null if there is none.</summary>
    public string? DescribeWait(TaskRef task) => !_blockedTasks.TryGetValue(task, out var blocked) ? null : blocked.Entry switch
    {
        { Breaker.State: BreakerState.Open } open =>
            $"the circuit breaker '{open.Name.Rule.Category}', which is open for {SecondsUntilProbe(open.Breaker, blocked.Blocked)} s more.",
        var probing => $"the circuit breaker '{probing.Name.Rule.Category}', which is half-open: one attempt goes at a time.",
    };

    /// <summary>Returns the state of each breaker in a namespace.</summary>
    public IEnumerable<BreakerLook> SnapshotsIn(string @namespace) => _breakers.Values.Where(entry => entry.Name.Namespace == @namespace)
        .Select(static entry => new BreakerLook(entry.Name.Rule.Category, entry.Breaker.State, entry.Waiting.Count));

    /// <summary>Closes the breakers of a category, whatever their settings, and wakes their tasks. Returns their previous states.</summary>
    public List<BreakerLook> Close(string @namespace, string category)
    {
        var previous = new List<BreakerLook>();
        foreach (var entry in _breakers.Values.Where(entry => entry.Name.Namespace == @namespace && entry.Name.Rule.Category == category))
        {
            previous.Add(new BreakerLook(category, entry.Breaker.State, entry.Waiting.Count));
            if (entry.Breaker.Close()) Wake(entry);
        }

        return previous;
    }

    /// <summary>Wakes the tasks whose pause has ended, and removes idle breakers.</summary>
    public void OnTick()
    {
        foreach (var (name, entry) in _breakers)
        {
            if (entry.Waiting.Count > 0) Wake(entry);
            else if (turn.Now.Since(entry.LastUsedTicks) >= IdleExpiry) _breakers.Remove(name);
        }
    }

    private long SecondsUntilProbe(Breaker breaker, BlockedTask task) =>
        Math.Max(0, breaker.ProbeTicks(task.IsRetry) - turn.Now.Ticks) / TimeSpan.TicksPerSecond;

    private void OnTransition(BreakerName name, BreakerState state)
    {
        if (state == BreakerState.Open) _breakers[name].Waiting.OnOpened();
        turn.Outbox.Notify(new BreakerMoved(name.Namespace, name.Rule.Category, state));
    }

    private Entry? FindOrCreate(BreakerName? name)
    {
        if (name is null) return null;
        if (!_breakers.TryGetValue(name, out var entry) && _breakers.Count < CountMax)
        {
            var breaker = new Breaker(name.Rule, state => OnTransition(name, state));
            _breakers[name] = entry = new Entry(name, breaker);
        }

        entry?.LastUsedTicks = turn.Now.Ticks;
        return entry;
    }

    // Wakes all blocked tasks if the breaker is closed, and otherwise at most one task as a probe.
    private void Wake(Entry entry)
    {
        entry.LastUsedTicks = turn.Now.Ticks;
        while (entry.Waiting.First is { } first && entry.Breaker.TryPass(turn.Now, first.IsRetry))
        {
            var task = (entry.Breaker.State == BreakerState.Closed ? first : entry.Waiting.ChooseProbe()).Task;
            entry.Probe = task;
            Leave(task);
            timers.Add(task, TimeSpan.Zero);
            if (entry.Breaker.State != BreakerState.Closed) return;
        }
    }

    private sealed class Entry(BreakerName name, Breaker breaker)
    {
        public BreakerName Name => name;

        public Breaker Breaker => breaker;

        public ProbeQueue Waiting { get; } = new();

        /// <summary>The task that was woken last and hasn't been claimed yet. It is exempt from the longer pause for retries.</summary>
        public TaskRef? Probe { get; set; }

        public long LastUsedTicks { get; set; }
    }
}
