using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The <see cref="SchedulingSettings"/> options of a ready task and the limits that its handler declares, with the references in their keys
/// replaced by values. The ready queue, the limits and the circuit breakers use it. If a key can't be resolved, <c>Failure</c> says why.
/// </summary>
internal sealed class ResolvedTaskOptions
{
    // Longer keys are truncated, and get a hash to keep them distinct.
    private const int KeyBytesMax = 256;

    // A fairness key omits the handler's name, so that a tenant has one share of a pool however many of its handlers it uses.
    private const string FairnessName = "fairness";

    private readonly WorkflowCells _cells;

    public ResolvedTaskOptions(WorkflowCells cells, TaskDefinition task, Now now, DeclaredLimits? declared, params Limit[] throttles)
    {
        (_cells, Task, Throttles) = (cells, task, throttles);
        var (fairness, placement) = (task.Scheduling.Fairness, task.Scheduling.Placement);
        var sinceMs = now.WallMs - (long)cells.QueueTimeOf(task, now).TotalMilliseconds;
        // A debounced job is replaced by each new submission, until its maximum delay (`DueByMs`) ends. Once overdue, it counts as waiting
        // since that time. Otherwise, each replacement would go to the end of a backlog.
        if (cells.HasReusableKey && cells.Submission!.Options is { DueByMs: > 0 and var dueByMs } && !cells.HasStarted)
            sinceMs = Math.Min(sinceMs, dueByMs);
        Precedence = new Precedence(task.Scheduling.Priority, sinceMs, FairnessKeyOf(declared) ?? 0, fairness.Weight);

        // Without an affinity key, all tasks of a workflow's tree use the placement hash of its top-level workflow.
        Affinity = placement.HasHome ? HashOf(placement.Affinity) ?? (cells.Lineage?.Root ?? cells.Id).Place : null;
        Limits = declared is not null ? WithDeclared(declared)
            : NeedsNoResolution(task.Scheduling.Limits) ? task.Scheduling.Limits
            : [.. Sort(task.Scheduling.Limits.Select(Resolve))];
        if (MayHaveValuesInKeys() && RunMasks.OfSmallRun(cells) is { } mask) Limits = [.. Limits.Select(limit => Hide(limit, mask))];

        // Throttles come last. Otherwise, tasks that wait for a narrower limit would hold all permits of their pool.
        if (throttles.Length > 0) Limits = [.. Limits.Where(limit => !throttles.Any(throttle => throttle.Key == limit.Key)), .. throttles];
        var breaker = declared?.ReplacesRulesOf(task) == true ? declared.Breaker : task.Scheduling.Breaker ?? declared?.Breaker;

        // A compensation must never wait for a circuit breaker.
        if (breaker is not null && !(cells.IsUndo && task.Scheduling.Breaker is null))
            Breaker = new(cells.Submission!.Namespace, breaker with { Category = CategoryOf(breaker) });
        if (declared is { NeedsMajority: true } && cells.Submission!.Options is { IsConsistencyUnknown: true }) RequireMajority();
    }

    public WorkflowCells Cells => _cells;

    public TaskDefinition Task { get; }

    public TaskRef Ref => new(_cells.Id, Task.Index);

    public Precedence Precedence { get; }

    /// <inheritdoc cref="SlotPreference.Version"/>
    public int Version => Task.IsReplayed ? _cells.Method!.Journal.MinVersion : 0;

    /// <summary>The position on the ring that selects the task's home node, or null if the task has no affinity.</summary>
    public ulong? Affinity { get; }

    /// <summary>The limits in the order that all tasks share: concurrency limits by key, and then rate limits by period and key.</summary>
    public IReadOnlyList<Limit> Limits { get; }

    /// <summary>The rate limits that an operator has set. Unlike the task's own limits, they can change while the task waits.</summary>
    public Limit[] Throttles { get; }

    /// <summary>The task's circuit breaker, or null if it has none.</summary>
    public BreakerName? Breaker { get; }

    /// <summary>The reason why a key couldn't be resolved, or null if all were.</summary>
    public TaskFailure? Failure { get; private set; }

    private static bool NeedsNoResolution(IReadOnlyList<Limit> limits) =>
        limits is [] || (limits is [{ Key: var key }] && !ValueTemplate.IsIn(key) && Shorten(key) == key);

    // If two limits have the same key and period, the stricter one applies.
    private static IEnumerable<Limit> Sort(IEnumerable<Limit> limits) =>
        limits.OrderBy(static limit => limit.Period).ThenBy(static limit => limit.Key, StringComparer.Ordinal)
            .ThenBy(static limit => limit.Max).DistinctBy(static limit => (limit.Key, limit.Period));

    // Only the display changes, so the limit stays the same for all planners, whichever marks they know. The name of a handler or a group
    // remains visible.
    private static Limit Hide(Limit limit, SensitiveMask mask)
    {
        if (limit.MaskedKey.Length > 0) return limit;
        var parts = limit.Key.Split('/', 2);
        var hasName = parts.Length == 2 && WorkerTool.Is(parts[0])
            && mask.HideCopies(limit.Key).StartsWith(parts[0], StringComparison.Ordinal);
        var (prefix, value) = hasName ? ($"{parts[0]}/", parts[1]) : ("", limit.Key);
        var hidden = mask.HideInText(value);
        if (hidden == value) return limit;
        return limit with { MaskedKey = prefix + (hidden == SensitiveRemnants.Withheld ? SensitiveCopies.Placeholder : hidden) };
    }

    private bool MayHaveValuesInKeys()
    {
        for (var index = 0; index < Limits.Count; index++)
        {
            if (Limits[index].Key.Contains('/', StringComparison.Ordinal)) return true;
        }

        return Task.Scheduling.Limits.Count > 0 && Task.Scheduling.Limits.Any(static limit => ValueTemplate.IsIn(limit.Key));
    }

    // A category appears in metrics and logs, and operators close a breaker by it. The short hash keeps most sensitive categories apart.
    private string HideCategory(string category) => RunMasks.OfAllValues(_cells) is { } mask && mask.HideInText(category) != category
        ? $"{SensitiveCopies.Placeholder}{(byte)HashInNamespace(category):x2}"
        : category;

    // A declared limit lowers the maximum of the task's own limit with the same key, and leaves its other settings as they are.
    private Limit[] WithDeclared(DeclaredLimits declared)
    {
        var own = Sort(declared.OwnLimitsOf(_cells, Task).Select(Resolve));
        var added = declared.Limits.Select(one => Resolve(one.Limit, one.Source));
        return [.. Sort(own.Concat(added).GroupBy(static limit => (limit.Key, limit.Period))
            .Select(static same => same.First() with { Max = same.Min(static limit => limit.Max) }))];
    }

    private ulong? FairnessKeyOf(DeclaredLimits? declared)
    {
        var stored = Task.Scheduling.Fairness.Key;
        if (declared is null || (stored.Length > 0 && !declared.ReplacesRulesOf(Task))) return HashOf(stored);
        return declared.Fairness is { } source ? HashInNamespace(ResolveDeclared(FairnessName, source)) : null;
    }

    // A job's consistency can't be raised later, and without it the job could run on both sides of a partition.
    private void RequireMajority()
    {
        // Error: NEEDS_MAJORITY (attempt). The handler has `NeedsMajority`, which neither the caller nor a worker had declared when the job
        // was enqueued or its schedule was saved.
        // Remedy: Enqueue the job or save the schedule again. In C#, put `NeedsMajority` on the interface that the caller uses.
        Failure ??= new TaskFailure(
            "NEEDS_MAJORITY", $"{Task.Tool} runs only with majority consistency. Enqueue the job again with that consistency.",
            Retryable: false);
    }

    private Limit Resolve(Limit limit) => limit with { Key = Resolve(limit.Key) };

    // A mask recognizes a sensitive value only as it was sent, so a key with another spelling is hidden entirely.
    private Limit Resolve(Limit limit, KeySource source)
    {
        var key = ResolveDeclared(limit.Key, source);
        var mayEscapeMask = source.Form is not null && RunMasks.PathsOf(_cells) is { Length: > 0 }
            && key != Shorten(DeclaredKey.Of(limit.Key, source with { Form = null }, _cells, Task, new FlowValueResolver()));
        return limit with { Key = key, MaskedKey = mayEscapeMask ? $"{limit.Key}/{SensitiveCopies.Placeholder}" : "" };
    }

    // An argument that can never be resolved fails the task when it is claimed, like any other argument.
    private string ResolveDeclared(string name, KeySource source)
    {
        var values = new FlowValueResolver();
        var key = DeclaredKey.Of(name, source, _cells, Task, values);
        if (values.Failure == FlowCodes.NotHereYet) Failure ??= values.Failure;
        return Shorten(key);
    }

    // The default category is the host of an HTTP request, or else the tool's prefix, such as its pool.
    private string CategoryOf(BreakerRule rule)
    {
        if (ValueTemplate.IsIn(rule.Category)) return HideCategory(Resolve(rule.Category));
        if (rule.Category.Length > 0) return Resolve(rule.Category);
        var url = Task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost ? ValueTemplate.TextOf(Task.Arguments["url"]) : "";
        // A host that is computed at run time isn't resolved, because it may be a secret.
        return url.Split('/', '?', '#') is [_, "", [_, ..] authority, ..] && !authority.Contains('$', StringComparison.Ordinal)
            ? Shorten(authority[(authority.LastIndexOf('@') + 1)..].ToLowerInvariant())
            : Task.Tool[..Math.Max(0, Task.Tool.IndexOf(':', StringComparison.Ordinal))];
    }

    private ulong? HashOf(string key) => key.Length == 0 ? null : HashInNamespace(Resolve(key));

    private ulong HashInNamespace(string key) => StableHash.Of(key, StableHash.Of(_cells.Submission!.Namespace));

    private string Resolve(string key)
    {
        if (!ValueTemplate.IsIn(key)) return Shorten(key);
        var values = new FlowValueResolver();
        var value = values.Resolve(JsonValue.Create(key), new ValueScope(_cells, Task.Index));
        Failure ??= values.Failure;
        return Shorten(ValueTemplate.TextOf(value));
    }

    private static string Shorten(string key) =>
        CellPayloads.Clip(key, KeyBytesMax) is var prefix && prefix == key ? key : $"{prefix}#{StableHash.Of(key):x16}";
}

/// <summary>Identifies a circuit breaker. The category in its rule has been resolved.</summary>
internal sealed record BreakerName(string Namespace, BreakerRule Rule);
