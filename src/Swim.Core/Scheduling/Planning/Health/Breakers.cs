using Swim.Core.Contract;
using Swim.Core.Planning.Queue;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Health;

/// <summary>
/// The circuit breakers of one planner, and the tasks that they hold back; in memory only. Design: docs/internals/execution.md.
/// </summary>
internal sealed class Breakers(ReplicaCall call, Deadlines retries)
{
    // Categories may come from the input. Tasks of further ones have no breaker until some are forgotten.
    private const int CountMax = 10_000;
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);

    private readonly Dictionary<BreakerName, Entry> _all = [];
    private readonly Dictionary<TaskRef, (Entry Entry, HeldTask Place)> _held = [];

    /// <summary>The times at which tasks that are held back become probes.</summary>
    public IEnumerable<long> ProbeTicks => _all.Values.Where(static entry => entry.Waiting.Count > 0)
        .Select(static entry => entry.Breaker.ProbeTicks(entry.Waiting.First!.IsRetry));

    /// <summary>The tasks that are held back.</summary>
    public IEnumerable<TaskRef> Held => _held.Keys;

    /// <summary>True where the task may go on. If not, it is looked at again once it may.</summary>
    public bool Lets(TaskTerms terms, int attempt) =>
        Find(terms.Breaker) is not { } entry || entry.Breaker.Lets(call.Now, isRetry: attempt > 1 && entry.Probe != terms.Ref);

    /// <summary>The task waits for its breaker, and holds nothing else.</summary>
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

    /// <summary>An attempt is claimed. Gives who is to be told of its end; null without a breaker.</summary>
    public Action<AttemptHealth>? OnClaimed(TaskTerms terms, int attempt)
    {
        if (Find(terms.Breaker) is not { } first) return null;
        first.Probe = null;
        var era = first.Breaker.OnClaimed(call.Now);
        return health =>
        {
            // An attempt that hangs may outlast its breaker, and must open the next.
            if (Find(first.Name) is not { } entry) return;
            entry.Breaker.OnEnded(call.Now, entry == first ? era : 0, health, isRetry: attempt > 1);
            Wake(entry);
        };
    }

    /// <summary>Which breaker holds the task back, in words; null for none.</summary>
    public string? WhyHeld(TaskRef task) => !_held.TryGetValue(task, out var held) ? null : held.Entry switch
    {
        { Breaker.State: BreakerState.Open } open =>
            $"the circuit breaker '{open.Name.Rule.Category}', which is open for {SecondsLeft(open.Breaker, held.Place)} s more.",
        var probing => $"the circuit breaker '{probing.Name.Rule.Category}', which is half-open: one attempt goes at a time.",
    };

    /// <summary>Those of a namespace.</summary>
    public IEnumerable<BreakerLook> In(string @namespace) => _all.Values.Where(entry => entry.Name.Namespace == @namespace)
        .Select(static entry => new BreakerLook(entry.Name.Rule.Category, entry.Breaker.State, entry.Waiting.Count));

    /// <summary>Time has passed.</summary>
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

    // All where it is closed, else one as a probe.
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

        /// <summary>The task that was woken last and is not claimed yet. It need not wait for the longer pause of retries.</summary>
        public TaskRef? Probe { get; set; }

        public long UsedTicks { get; set; }
    }
}
