using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A planner's view of the limits that the cluster's workers declare for their handlers. It is derived from the workers' catalogs.
/// Design: docs/internals/execution.md.
/// </summary>
internal sealed class DeclaredLimitTable(TurnContext turn)
{
    // In a healthy cluster, this is enough for a catalog to reach every planner, and for their reports to reach a limit's owner.
    private static readonly TimeSpan RecountTime = TimeSpan.FromMilliseconds(500);

    private Dictionary<string, Entry> _byTool = [];
    private PoolDirectory? _directory;
    private PlacementView? _placement;
    private long _recountedTicks = long.MinValue;

    /// <summary>True while other planners may not yet have counted their running attempts against a new concurrency limit.</summary>
    public bool AwaitsRecount => turn.Now.Ticks < _recountedTicks;

    /// <summary>Returns the declarations that apply to the task, or null if none does.</summary>
    public DeclaredLimits? Find(TaskDefinition task) => _byTool.Count == 0 ? null : _byTool.GetValueOrDefault(task.Tool)?.For(task);

    /// <summary>Applies changes of workers and members. Returns a test for the tasks whose limits have changed, or null.</summary>
    public Predicate<TaskDefinition>? Refresh(PoolDirectory directory)
    {
        if (directory == _directory && turn.Placement == _placement) return null;
        (_directory, _placement) = (directory, turn.Placement);
        var (previous, current) = (_byTool, _byTool = Build(directory));
        var changes = previous.Keys.Union(current.Keys)
            .Select(tool => (Tool: tool, Before: previous.GetValueOrDefault(tool)?.Limits, After: current.GetValueOrDefault(tool)?.Limits))
            .Where(static one => !DeclaredLimits.AreEqual(one.Before, one.After)).ToList();
        if (changes.Count == 0) return null;
        if (turn.Placement.LivePeers.Any() && changes.Exists(static one => AddsConcurrencyKey(one.Before, one.After)))
            _recountedTicks = turn.Now.After(RecountTime);
        var tools = changes.Select(static one => one.Tool).ToHashSet();
        return task => tools.Contains(task.Tool);
    }

    private static bool AddsConcurrencyKey(DeclaredLimits? before, DeclaredLimits? after) =>
        after is not null && after.ConcurrencyKeys.Except(before?.ConcurrencyKeys ?? []).Any();

    private Dictionary<string, Entry> Build(PoolDirectory directory)
    {
        if (!directory.GroupsOn(static _ => true).Any(static group => group.Limits.Count > 0)) return [];
        var offers =
            from catalog in directory.Catalogs
            from workers in catalog.Value.Groups
            from tool in workers.Tools
            group (IsConnected: workers.Workers > 0 && !turn.Placement.IsDown(catalog.Key), Limits: LimitsOf(workers, tool)) by tool;
        var byTool = new Dictionary<string, Entry>();
        foreach (var offer in offers)
        {
            // While a handler has no worker, its last declarations stay, so that a restart doesn't make the backlog change queues twice.
            var isServed = offer.Any(static one => one.IsConnected);
            var current = offer.Where(one => one.IsConnected || !isServed).Select(static one => one.Limits).Distinct().ToList();
            var declared = current.OfType<HandlerLimits>().OrderBy(static limits => limits.ToKey(), StringComparer.Ordinal).ToList();
            if (declared.Count == 0) continue;

            // A job without majority consistency fails permanently, so a version that is being replaced must not cause that by itself.
            if (!isServed || !current.TrueForAll(static limits => limits is { NeedsMajority: true }))
                declared = declared.ConvertAll(static limits => limits with { NeedsMajority = false });
            var replacesCopies = current.TrueForAll(static limits => limits is { IsEnforced: true });
            byTool[offer.Key] = new Entry(new(declared, replacesCopies), new(declared, replacesCopies: false));
        }

        return byTool;
    }

    // Planners below level 7 know no forms, and all planners must give a call the same key.
    private HandlerLimits? LimitsOf(WorkerGroup workers, string tool) =>
        workers.LimitsOf(tool) is var limits && limits is { ArgumentForm.Length: > 0 }
        && turn.Placement.Lowest?.Meta.Level < ClusterVersion.V7
            ? limits with { ArgumentForm = "" }
            : limits;

    // A task with `use_handler_settings` has no copies, so all of its stored limits are its own.
    private sealed record Entry(DeclaredLimits Limits, DeclaredLimits BesideOwn)
    {
        public DeclaredLimits? For(TaskDefinition task)
        {
            // Most handlers have no limits, and their tasks have no copies to replace.
            if (Limits.IsEmpty && task.Scheduling is { Limits.Count: 0, Fairness.Key.Length: 0, Breaker: null }) return null;
            return task.Scheduling.UsesHandlerSettings ? BesideOwn : Limits;
        }
    }
}
