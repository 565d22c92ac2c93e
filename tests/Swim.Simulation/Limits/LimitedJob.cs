using System.Text.Json.Nodes;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Limits;

/// <summary>A job for a handler of <see cref="LimitedPool"/>.</summary>
/// <param name="Name">A name that no other job has.</param>
/// <param name="Tool">The handler.</param>
/// <param name="Tenant">The value of the argument <see cref="ByTenant"/>.</param>
/// <param name="Ms">How long each attempt takes.</param>
internal sealed record LimitedJob(string Name, string Tool, string Tenant, int Ms)
{
    public const string ByTenant = "tenant";

    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The limits in the job's document, which apply in addition to those of its handler.</summary>
    public IReadOnlyList<Limit> OwnLimits { get; init; } = [];

    /// <summary>True if the job also stores an outdated copy of its handler's limits, as a C# job does. The copy must be ignored.</summary>
    public bool HasOutdatedCopy { get; init; }

    /// <summary>The ID of the job's task. Only a task with the ID of a C# job can have copies, so that ID is used if it has one.</summary>
    public string TaskId { get => HasOutdatedCopy ? JobConventions.TaskId : field; init; } = "t";

    public byte[] ToDocument()
    {
        List<Limit> stored = [.. OwnLimits];

        // On its own, a limit of 1 could be the job's `ConcurrencyKey`, which must not be ignored.
        if (HasOutdatedCopy)
            stored.Insert(0, new Limit(Tool, stored.TrueForAll(static limit => limit.IsRate) ? 2 : 1, TimeSpan.Zero, OnLimit.Queue));
        var value = Formula.Fields(("effect", Name), ("run", "${{ $RUN.id }}"));
        var task = Formula.Fields(
            ("id", TaskId), ("tool", Tool),
            ("arguments", Formula.Fields((ByTenant, Tenant), ("value", value))),
            ("retry", Formula.Fields(("max_attempts", 50), ("policy", "fixed"), ("backoff_ms", (int)RetryDelay.TotalMilliseconds))));
        foreach (var limits in stored.GroupBy(static limit => limit.IsRate))
            task[limits.Key ? "rate" : "concurrency"] = Formula.ListOf(limits.Select(static limit => (JsonNode)FieldsOf(limit)));
        return WorkflowGenerator.Canonical(Formula.Fields(("name", "limited"), ("tasks", new JsonArray(task))));
    }

    /// <summary>Returns the limits that a declaration puts on this job, with the keys that the manual gives them.</summary>
    public IEnumerable<Limit> LimitsUnder(HandlerLimits? declared)
    {
        if (declared is { Concurrency: > 0 })
            yield return new Limit(KeyOf(declared.Name, declared.ConcurrencyBy), declared.Concurrency, TimeSpan.Zero, OnLimit.Queue);
        if (declared?.ParseRate() is { } rate) yield return rate with { Key = KeyOf(declared.Name, declared.RateBy) };
    }

    public override string ToString() => $"{Name} ({Tool}, {Tenant})";

    private static JsonObject FieldsOf(Limit limit) => limit.IsRate
        ? Formula.Fields(("key", limit.Key), ("max", $"{limit.Max}/{(int)limit.Period.TotalSeconds}s"))
        : Formula.Fields(("key", limit.Key), ("max", limit.Max));

    private string KeyOf(string name, string by) => by.Length == 0 ? name : $"{name}/{Tenant}";
}
