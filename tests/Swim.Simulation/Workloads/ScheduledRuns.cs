using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Simulation.Workloads;

/// <summary>Documents with priorities, limits and placement.</summary>
internal static class ScheduledRuns
{
    /// <summary>The one affinity key of runs that steal.</summary>
    public const string Affinity = "hot";

    /// <summary>Two fairness keys.</summary>
    public static readonly Fairness[] Tenants = [new("small"), new("large", 3)];

    private static readonly Limit[] Limits =
    [
        new("one", 1, TimeSpan.Zero, OnLimit.Queue), new("two", 2, TimeSpan.Zero, OnLimit.Queue),
        new("four", 4, TimeSpan.Zero, OnLimit.Queue), new("calls", 3, TimeSpan.FromSeconds(4), OnLimit.Queue),
    ];

    /// <summary>So many tasks that depend on nothing, and wait.</summary>
    public static ExpectedRun Flat(int count, Func<int> delayMs)
    {
        var numbers = Enumerable.Range(0, count).ToList();
        var tasks = numbers.Select(n => $$"""{"arguments":{"ms":{{delayMs()}},"value":{{n}}},"id":"t{{n}}","tool":"builtin:delay"}""");
        var definition = Encoding.UTF8.GetBytes($$"""{"tasks":[{{string.Join(',', tasks)}}]}""");
        return new ExpectedRun(definition, numbers.ConvertAll(static n => new ExpectedTask($"t{n}", TaskState.Succeeded, $"{n}", [])));
    }

    /// <summary>The same run, with that scheduling for each task.</summary>
    public static ExpectedRun With(ExpectedRun run, Func<SchedulingSettings> scheduling, int maxConcurrency = 0)
    {
        var tasks = run.Read.Tasks.Select(task => task with { Scheduling = scheduling() }).ToList();
        var definition = run.Read with { Tasks = tasks, MaxConcurrency = maxConcurrency, Level = DocumentFormat.SchedulingSettings };
        return new ExpectedRun(CanonicalWorkflow.Write(definition), run.Tasks);
    }

    /// <summary>Some of a few limits, in any order.</summary>
    public static Limit[] SomeLimits(Prng prng, int perMille) =>
        [.. Limits.Where(_ => prng.Chance(perMille)).OrderBy(_ => prng.Next(100))];

    /// <summary>All that changes no result.</summary>
    public static SchedulingSettings Anything(Prng prng) => new()
    {
        Priority = Any<Priority>(prng),
        IsPreemptible = prng.Chance(500),
        Fairness = Tenants[prng.Next(Tenants.Length)],
        Placement = new PlacementRule
        {
            Affinity = prng.Chance(800) ? Affinity : "",
            Locality = Any<Locality>(prng),
            Strategy = Any<Strategy>(prng),
        },
        Limits = SomeLimits(prng, 80),
    };

    public static T Any<T>(Prng prng)
        where T : struct, Enum => Enum.GetValues<T>()[prng.Next(Enum.GetValues<T>().Length)];
}
