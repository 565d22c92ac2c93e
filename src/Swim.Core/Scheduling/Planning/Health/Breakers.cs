using Swim.Core.Contract;
using Swim.Core.Planning.Queue;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Health;

/// <summary>
/// Holds one planner's circuit breakers and the tasks that they block. Each planner has its own breakers, in memory only, so checking a
/// breaker needs no message. Design: docs/internals/execution.md.
/// </summary>
internal sealed class Breakers(ReplicaCall call, Deadlines retries)
{
    // A breaker's category can come from user input, so their number is limited. Tasks of further categories have no breaker until idle
    // ones expire.
    private const int CountMax = 10_000;
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);

    private readonly Dictionary<BreakerName, Entry> _all = [];
    private readonly Dictionary<TaskRef, (Entry Entry, HeldTask Place)> _held = [];

    /// <summary>The times at which blocked tasks may become probes.</summary>
    public IEnumerable<long> ProbeTicks => _all.Values.Where(static entry => entry.Waiting.Count > 0)
        .Select(static entry => entry.Breaker.ProbeTicks(entry.Waiting.First!.IsRetry));

    /// <summary>The tasks that are blocked by a breaker.</summary>
    public IEnumerable<TaskRef> Held => _held.Keys;

    /// <summary>Returns true if the task has no breaker, or its breaker allows the attempt.</summary>
    public bool Lets(TaskTerms terms, int attempt) =>
        Find(terms.Breaker) is not { } entry || entry.Breaker.Lets(call.Now, isRetry: attempt > 1 && entry.Probe != terms.Ref);

    /// <summary>Blocks a task until its breaker closes or chooses it as a probe. The caller has released the task's limits.</summary>
    public void Hold(TaskTerms terms, int attempt)
    {
        var entry = Find(terms.Breaker)!;
        Leave(terms.Ref);
        _held[terms.Ref] = (entry, entry.Waiting.Add(terms.Ref, attempt));
    }

    public void Leave(TaskRef task)
    {
        if (_held.Count > 0 && _held.Remove(task, out var held)) held.Entry.Waiting.Remove(held.Place);
    }

    /// <summary>Records that an attempt was claimed. Returns the callback for its outcome, or null if the task has no breaker.</summary>
    public Action<AttemptHealth>? OnClaimed(TaskTerms terms, int attempt)
    {
        if (Find(terms.Breaker) is not { } first) return null;
        first.Probe = null;
        var era = first.Breaker.OnClaimed(call.Now);
        return health =>
        {
            // An attempt that hangs can outlast the expiry of its breaker. Its failure must then count against the new breaker.
            if (Find(first.Name) is not { } entry) return;
            entry.Breaker.OnEnded(call.Now, entry == first ? era : 0, health, isRetry: attempt > 1);
            Wake(entry);
        };
    }

    /// <summary>Describes the breaker that blocks a task, for users. Returns null if there is none.</summary>
    public string? WhyHeld(TaskRef task) => !_held.TryGetValue(task, out var held) ? null : held.Entry switch
    {
        { Breaker.State: BreakerState.Open } open =>
            $"the circuit breaker '{open.Name.Rule.Category}', which is open for {SecondsLeft(open.Breaker, held.Place)} s more.",
        var probing => $"the circuit breaker '{probing.Name.Rule.Category}', which is half-open: one attempt goes at a time.",
    };

    /// <summary>Returns the state of each breaker in a namespace.</summary>
    public IEnumerable<BreakerLook> In(string @namespace) => _all.Values.Where(entry => entry.Name.Namespace == @namespace)
        .Select(static entry => new BreakerLook(entry.Name.Rule.Category, entry.Breaker.State, entry.Waiting.Count));

    /// <summary>Wakes the tasks whose pause has ended, and removes idle breakers.</summary>
    public void Tend()
    {
        foreach (var (name, entry) in _all)
        {
            if (entry.Waiting.Count > 0) Wake(entry);
            else if (call.Now.Since(entry.UsedTicks) >= ForgetAfter) _all.Remove(name);
        }
    }

    private long SecondsLeft(Breaker breaker, HeldTask task) =>
        Math.Max(0, breaker.ProbeTicks(task.IsRetry) - call.Now.Ticks) / TimeSpan.TicksPerSecond;

    private void OnMoved(BreakerName name, BreakerState state)
    {
        if (state == BreakerState.Open) _all[name].Waiting.OnOpened();
        call.Outbox.Notify(new BreakerMoved(name.Namespace, name.Rule.Category, state));
    }

    private Entry? Find(BreakerName? name)
    {
        if (name is null) return null;
        if (!_all.TryGetValue(name, out var entry) && _all.Count < CountMax)
        {
            var breaker = new Breaker(name.Rule, state => OnMoved(name, state));
            _all[name] = entry = new Entry(name, breaker);
        }

        entry?.UsedTicks = call.Now.Ticks;
        return entry;
    }

    // Wakes all blocked tasks if the breaker is closed, and otherwise at most one task as a probe.
    private void Wake(Entry entry)
    {
        entry.UsedTicks = call.Now.Ticks;
        while (entry.Waiting.First is { } first && entry.Breaker.Lets(call.Now, first.IsRetry))
        {
            var task = (entry.Breaker.State == BreakerState.Closed ? first : entry.Waiting.ChooseProbe()).Task;
            entry.Probe = task;
            Leave(task);
            retries.Add(task, TimeSpan.Zero);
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

        public long UsedTicks { get; set; }
    }
}
