using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Assigns this node's workers to slot groups. Workers with the same pool, handlers and capabilities share a <c>SlotGroup</c>. The list of
/// groups is the catalog that this node sends to all planners.
/// </summary>
internal sealed class SlotGroupTable
{
    /// <summary>The maximum number of groups on one node.</summary>
    public const int CountMax = 1_024;

    // The maximum total length of all groups' names and schemas, which are sent to every member.
    private const int LengthMax = 1 << 20;

    private readonly SortedDictionary<long, SlotGroup> _byNumber = [];
    private readonly Dictionary<string, SlotGroup> _byKey = [];
    private long _lastNumber;
    private int _totalKeyLength;

    /// <summary>
    /// A number that increases whenever the result of <see cref="Describe"/> changes. It is 0 until the first worker connects.
    /// </summary>
    public long Version { get; private set; }

    /// <summary>True if each worker gets a circuit breaker for each of its pools.</summary>
    public bool HasBreakers { get; set; }

    public IEnumerable<SlotGroup> All => _byNumber.Values;

    public SlotGroup? Find(long number) => _byNumber.GetValueOrDefault(number);

    public IReadOnlyList<WorkerGroup> Describe() => [.. All.Select(static group => group.Describe())];

    /// <summary>Adds a worker to one group for each of its pools. Returns false if a new group would exceed the limits.</summary>
    public bool TryJoin(Worker worker, WorkerHello hello)
    {
        Version++;
        var total = hello.TotalSlots > 0 ? new WorkerSlotLimit(hello.TotalSlots) : null;
        foreach (var pool in hello.Pools)
        {
            var shared = pool.IsExemptFromTotal ? null : total;
            if (GetOrAdd(KindOf(pool, hello), shared is null ? "" : worker.Id) is not { } group) return false;
            group.WorkerIds.Add(worker.Id);
            var usable = shared is null ? pool : pool with { Slots = Math.Min(pool.Slots, hello.TotalSlots) };
            worker.Slots.Add(new WorkerSlots(worker, group, usable)
            {
                Breaker = HasBreakers ? new(BreakerRule.Default, static _ => { }) : null,
            });
            shared?.Add(worker.Slots[^1]);
        }

        return true;
    }

    /// <summary>Offers or withdraws a worker's slots, depending on whether it currently takes tasks.</summary>
    public void Refresh(ExecutorContext context, Worker worker)
    {
        foreach (var slots in worker.Slots)
        {
            if (slots.IsOffered == worker.TakesTasks) continue;
            slots.Group.Update(slots);
            slots.Group.Grant(context);
            Version++;
        }
    }

    /// <summary>Removes a worker whose connection has ended from its groups.</summary>
    public void Leave(ExecutorContext context, Worker worker)
    {
        Refresh(context, worker);
        Version++;
        foreach (var slots in worker.Slots)
        {
            slots.Group.WorkerIds.Remove(worker.Id);
            slots.Group.LastLeaveTicks = context.Now.Ticks;
        }
    }

    /// <summary>Removes the groups that have had no worker for a while.</summary>
    public void OnTick(Now now) => RemoveEmpty(group => now.Since(group.LastLeaveTicks) >= WorkerTiming.Linger);

    private static string[] Sorted(IEnumerable<string> names) => [.. names.Distinct().Order(StringComparer.Ordinal)];

    private static WorkerGroup KindOf(ServedPool pool, WorkerHello hello)
    {
        var handlers = pool.Handlers.OrderBy(static handler => handler.Tool, StringComparer.Ordinal).ToList();
        return new(0, pool.Pool, Sorted(handlers.Select(static handler => handler.Tool)), Sorted(hello.Capabilities), hello.IsInProcess)
        {
            Schemas = [.. handlers.Select(static handler => handler.Schema)],
            Versions = handlers.Exists(static handler => handler.Version > 1)
                ? [.. handlers.Select(static handler => handler.Version)]
                : [],
            Limits = handlers.Exists(static handler => handler.Limits is not null)
                ? [.. handlers.Select(static handler => handler.Limits)]
                : [],
            Marks =
            [
                .. handlers.Where(static handler => handler.Sensitive.Count > 0)
                    .Select(static handler => new MarkDeclaration(handler.Tool, SensitivePaths.Join(handler.Sensitive))),
            ],
        };
    }

    private static string KeyOf(WorkerGroup kind) =>
        $"{string.Join(' ', kind.Tools)}/{string.Join(' ', kind.Capabilities)}/{kind.IsInProcess}{string.Join(' ', kind.Versions)}/"
        + string.Join('\0', kind.Schemas.Concat(kind.Limits.Select(static limits => limits?.ToKey())))
        + string.Concat(kind.Marks.Select(static marks => $"\0{marks.Tool} {marks.Paths}"));

    // A credit (a slot that is promised to a planner) names only a group. So a worker with a limit across its pools gets groups of its own,
    // in which every credit is known to count toward that limit. `onlyWorker` is then its ID, and otherwise empty.
    private SlotGroup? GetOrAdd(WorkerGroup kind, string onlyWorker)
    {
        var key = onlyWorker.Length == 0 ? KeyOf(kind) : $"\n{onlyWorker}\n{KeyOf(kind)}";
        if (_byKey.TryGetValue(key, out var group)) return group;
        if (!HasCapacityFor(key)) RemoveEmpty(static _ => true);
        if (!HasCapacityFor(key)) return null;
        _totalKeyLength += key.Length;
        group = new SlotGroup(kind with { Number = ++_lastNumber }, key, () => Version++);
        return _byKey[key] = _byNumber[_lastNumber] = group;
    }

    private bool HasCapacityFor(string key) => _byNumber.Count < CountMax && _totalKeyLength + key.Length <= LengthMax;

    private void RemoveEmpty(Func<SlotGroup, bool> isDue)
    {
        foreach (var group in All.Where(group => group.WorkerIds.Count == 0 && isDue(group)).ToList())
        {
            _byKey.Remove(group.Key);
            _byNumber.Remove(group.Kind.Number);
            _totalKeyLength -= group.Key.Length;
            Version++;
        }
    }
}
