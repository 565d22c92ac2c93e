using Swim.Client;
using Swim.Simulation.Checkers;
using Swim.Simulation.Scenarios;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Benchmarks;

/// <summary>Tasks that all have one home: on five real nodes with and without stealing, and on 100 simulated ones.</summary>
internal sealed class StealBenchmark(SwimClient client, int slots)
{
    private const int Nodes = 5;
    private const int TaskMs = 20;
    private const int Workflows = 10;
    private const int Rounds = 3;

    // Their loads are a tenth, three fifths and twice of all slots.
    private static readonly ulong[] Seeds = [2, 3, 7];

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        for (var round = 0; round < Rounds; round++) await RateAsync("any", Nodes).ConfigureAwait(false);
        var rounds = new List<(double Alone, double Stealing)>();
        for (var round = 0; round < Rounds; round++)
            rounds.Add((await RateAsync("node", 1).ConfigureAwait(false), await RateAsync("any", Nodes).ConfigureAwait(false)));
        var (alone, stealing) = rounds.OrderBy(static round => round.Stealing / round.Alone).ElementAt(Rounds / 2);
        return
        [
            new("n5/home_only", alone, "1/s", Better.Higher, Limit: slots * 1_000.0 / TaskMs),
            new("n5/stealing", stealing, "1/s", Better.Higher, Limit: Nodes * slots * 1_000.0 / TaskMs),
            new("n5/gain", stealing / alone, "x", Better.Higher, Target: 4, Limit: Nodes),
            .. Seeds.SelectMany(Simulate),
        ];
    }

    private static IEnumerable<Measure> Simulate(ulong seed)
    {
        var (steal, id) = (Scenario.Find("steal")!, $"n100/seed{seed}/");
        IReadOnlyList<IChecker> checkers = [];
        ScenarioPlan Watched(ScenarioPlan plan) => plan with { Checkers = work => checkers = plan.Checkers(work) };
        var run = ScenarioRunner.Run(steal with { Plan = (prng, nodes) => Watched(steal.Plan(prng, nodes)) }, 100, seed);
        yield return new(
            id + "idle", checkers.OfType<FreeSlotsAreUsedChecker>().Single().Longest.TotalMilliseconds, "ms", Better.Lower, 100);
        yield return new(id + "too_far", checkers.OfType<NearTasksStayNearChecker>().Single().PercentTooFar, "%", Better.Lower);
        yield return new(id + "credits", checkers.OfType<CreditsDoNotWanderChecker>().Single().PerTask, "/task", Better.Lower, Limit: 1);
        yield return new(id + "broken", run.Broken.Count(), "", Better.Lower, 0);
    }

    // Some five seconds of work for so many nodes.
    private async Task<double> RateAsync(string locality, int nodes)
    {
        var count = nodes * slots * 5_000 / TaskMs / Workflows;
        var document = FlatDocument.Of(count, TaskMs, $$""" "placement":{"affinity":"hot","locality":"{{locality}}"} """);
        var runs = await Task.WhenAll(Enumerable.Range(0, Workflows).Select(_ => client.RunAsync(document.Clone()))).ConfigureAwait(false);
        var executors = runs.SelectMany(static run => run.Tasks).DistinctBy(static task => task.Executor).Count();
        if (executors != nodes || runs.Any(static run => run.State != WorkflowState.Succeeded))
            throw new InvalidOperationException($"With locality {locality}, {executors} nodes ran the tasks, or some failed.");
        return Workflows * count * 1_000.0 / (runs.Max(static run => run.FinishedUnixMs) - runs.Min(static run => run.CreatedUnixMs));
    }
}
