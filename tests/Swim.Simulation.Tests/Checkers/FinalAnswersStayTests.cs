using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Workloads;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>After a run that kept every promise, the checker is given other answers, or loses an excuse.</summary>
public sealed class FinalAnswersStayTests
{
    private static readonly byte[] Other = "\"other\""u8.ToArray();

    [Fact]
    [Trait("Speed", "Long")]
    public void Another_output_or_state_is_seen_unless_a_partition_caused_it_and_it_is_reported()
    {
        var work = Run("flips", 1);
        var checker = new FinalAnswersStayChecker(work);
        var stand = work.Acked.Select(one => work.Cluster.Owners.Of(one.Id).First().Replica!.Peek(one.Id)!).ToList();
        Assert.Null(checker.FindChange(stand));

        var plain = stand.First(static view => view is { Merges: null, State: WorkflowState.Succeeded });
        Assert.Contains("SUCCEEDED \"OTHER\"", checker.FindChange([WithOtherOutput(plain, plain.Tasks[0].Id)])?.ToUpperInvariant());
        Assert.NotNull(checker.FindChange([plain with { Output = Other }]));
        Assert.NotNull(checker.FindChange([plain with { State = WorkflowState.Failed }]));

        var merged = stand.First(static view => view is { SupersededBy: null, Merges.Tasks: [{ IsSameResult: false }, ..] });
        var lost = WithOtherOutput(merged, merged.Merges!.Tasks[0].Task);
        Assert.Null(checker.FindChange([lost]));
        Assert.NotNull(new FinalAnswersStayChecker(work) { MergeCauses = Disruption.Crash }.FindChange([lost]));
    }

    [Fact]
    public void A_workflow_that_was_shown_as_ended_and_is_open_again_is_seen()
    {
        var cluster = new Simulator(seed: 1, nodes: 1);
        var work = new Workload(cluster, new WorkloadPlan(Submissions: 10, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)));
        cluster.StartNode(0, TimeSpan.Zero);
        var open = work.Acked.Select(one => cluster.Nodes[0].Replica!.Peek(one.Id)!).Where(static view => !view.State.IsTerminal());
        Assert.True(cluster.RunUntil(open.Any, TimeSpan.FromSeconds(30)));

        var change = new FinalAnswersStayChecker(work).FindChange([open.First() with { State = WorkflowState.Succeeded }]);

        Assert.Contains("was shown to a client as Succeeded", change);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Frozen_nodes_do_change_answers_where_attempts_end_differently() => Assert.Contains(Enumerable.Range(1, 20), static seed =>
    {
        var work = Run("flips-silent", (ulong)seed);
        return new FinalAnswersStayChecker(work) { MergeCauses = Disruption.None }.FindViolation(work.Cluster) is not null;
    });

    private static WorkflowView WithOtherOutput(WorkflowView view, string id) =>
        view with { Tasks = [.. view.Tasks.Select(task => task.Id == id ? task with { Output = Other } : task)] };

    private static Workload Run(string scenario, ulong seed)
    {
        Workload? work = null;
        var flips = Scenario.Find(scenario)!;
        var watched = flips with { Plan = (prng, nodes) => Watch(flips.Plan(prng, nodes)) };
        Assert.Empty(ScenarioRunner.Run(watched, 4, seed).Broken);
        return work!;

        ScenarioPlan Watch(ScenarioPlan plan) => plan with { Clients = plan.Clients + (started => work = started) };
    }
}
