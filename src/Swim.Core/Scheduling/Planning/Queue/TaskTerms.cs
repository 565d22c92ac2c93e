using System.Text.Json.Nodes;
using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Planning.Queue;

/// <summary>The <see cref="Scheduling"/> of a ready task, with values in the place of the references in its keys.</summary>
internal sealed class TaskTerms
{
    // Longer keys are cut, and told apart by a hash.
    private const int KeyBytesMax = 256;
    private readonly WorkflowCells _cells;

    public TaskTerms(WorkflowCells cells, TaskDefinition task, Now now, params Limit[] throttles)
    {
        (_cells, Task, Throttles) = (cells, task, throttles);
        var (fairness, placement) = (task.Scheduling.Fairness, task.Scheduling.Placement);
        var sinceMs = now.WallMs - (long)cells.WaitOf(task, now).TotalMilliseconds;
        // An overdue debounced job inherits its place in the queue. Otherwise, each replacement would go to the end of a backlog.
        if (cells.HasReusableKey && cells.Submission!.Terms is { DueByMs: > 0 and var dueByMs } && !cells.HasStarted)
            sinceMs = Math.Min(sinceMs, dueByMs);
        Precedence = new Precedence(task.Scheduling.Priority, sinceMs, HashOf(fairness.Key) ?? 0, fairness.Weight);
        Affinity = placement.HasHome ? HashOf(placement.Affinity) ?? (cells.Lineage?.Root ?? cells.Id).Place : null;
        Limits = IsPlain(task.Scheduling.Limits) ? task.Scheduling.Limits : [.. Ordered(task.Scheduling.Limits)];
        // Throttles come last. Otherwise, tasks that wait for a narrower limit would hold all permits of their pool.
        if (throttles.Length > 0) Limits = [.. Limits.Where(own => !throttles.Any(one => one.Key == own.Key)), .. throttles];
        if (task.Scheduling.Breaker is { } rule) Breaker = new(cells.Submission!.Namespace, rule with { Category = CategoryOf(rule) });
    }

    public TaskDefinition Task { get; }

    public TaskRef Ref => new(_cells.Id, Task.Index);

    public Precedence Precedence { get; }

    /// <inheritdoc cref="SlotWish.Version"/>
    public int Version => Task.IsReplayed ? _cells.Method!.Journal.Needs : 0;

    /// <summary>The place of its home on the ring; null for a task without one.</summary>
    public ulong? Affinity { get; }

    /// <summary>In the order in which they are taken. It is the same for all tasks, so none wait for each other in a circle.</summary>
    public IReadOnlyList<Limit> Limits { get; }

    /// <summary>Those of its limits that an operator has set. Unlike the others, they can change while the task waits.</summary>
    public Limit[] Throttles { get; }

    /// <summary>Null for none.</summary>
    public BreakerName? Breaker { get; }

    /// <summary>Why a key has no value; null where all have one.</summary>
    public TaskFailure? Failure { get; private set; }

    private static bool IsPlain(IReadOnlyList<Limit> limits) =>
        limits is [] || (limits is [{ Key: var key }] && !ValueTemplate.IsIn(key) && Short(key) == key);

    // Of two that turn out to be the same, the stricter counts.
    private IEnumerable<Limit> Ordered(IReadOnlyList<Limit> limits)
    {
        var resolved = limits.Select(limit => limit with { Key = Resolve(limit.Key) });
        return resolved.OrderBy(static limit => limit.Period).ThenBy(static limit => limit.Key, StringComparer.Ordinal)
            .ThenBy(static limit => limit.Max).DistinctBy(static limit => (limit.Key, limit.Period));
    }

    private string CategoryOf(BreakerRule rule)
    {
        if (rule.Category.Length > 0) return Resolve(rule.Category);
        var url = Task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost ? ValueTemplate.TextOf(Task.Arguments["url"]) : "";
        // A host that is made at run time is not looked up: it may be a secret.
        return url.Split('/', '?', '#') is [_, "", [_, ..] authority, ..] && !authority.Contains('$', StringComparison.Ordinal)
            ? Short(authority[(authority.LastIndexOf('@') + 1)..].ToLowerInvariant())
            : Task.Tool[..Math.Max(0, Task.Tool.IndexOf(':', StringComparison.Ordinal))];
    }

    private ulong? HashOf(string key) => key.Length == 0 ? null : StableHash.Of(Resolve(key), StableHash.Of(_cells.Submission!.Namespace));

    private string Resolve(string key)
    {
        if (!ValueTemplate.IsIn(key)) return Short(key);
        var values = new FlowValues();
        var value = values.Resolve(JsonValue.Create(key), new ValueScope(_cells, Task.Index));
        Failure ??= values.Failure;
        return Short(ValueTemplate.TextOf(value));
    }

    private static string Short(string key) =>
        CellPayloads.Clip(key, KeyBytesMax) is var start && start == key ? key : $"{start}#{StableHash.Of(key):x16}";
}

/// <summary>Names a circuit breaker. The category of its rule has its value.</summary>
internal sealed record BreakerName(string Namespace, BreakerRule Rule);
