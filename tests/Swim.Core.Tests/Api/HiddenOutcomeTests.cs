using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>A run's outcome is shown only once it has replicated, or after the acknowledgment timeout of one second.</summary>
public sealed class HiddenOutcomeTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public void The_next_outcome_of_a_retried_run_gets_a_timeout_of_its_own()
    {
        var isFixed = false;
        var cluster = new KernelCluster(3, adjust: KernelCluster.DecidingAlone)
        {
            Tool = (_, _) => isFixed ? null : ToolOutcome.Failed("BAD", "no", retryable: false),
        };
        cluster.RunFor(1_000);
        var definition = Loose.Canonical("{tasks:[{id:a, echo(1)}]}");
        var id = WorkflowId.FromKey("default", "k", definition, []);
        var planner = (int)cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(id.Place))[0].Value;
        foreach (var other in Enumerable.Range(1, 3).Except([planner])) cluster.SetDraining(other, true);
        cluster.RunFor(1_000);
        cluster.IsLost = (from, to, _) => from != to && cluster.Started > 0;
        cluster.Begin(planner, new SubmitCommand(id, "default", "k", definition, default, AckLevel.K));
        cluster.RunUntil(() => cluster.Started == 1, 5_000);
        cluster.RunFor(50);
        Assert.Equal(1, cluster.Started);

        // The failure is on one disk only, so it is hidden until the run reopens.
        isFixed = true;
        var first = cluster.Begin(planner, new GetCommand("default", id, TimeSpan.Zero));
        cluster.RunFor(400);
        Assert.Null(cluster.AnswerTo(first));
        cluster.Begin(planner, new RetryCommand("default", id) { RequestId = "r" });
        cluster.RunUntil(() => cluster.Started == 2, 5_000);
        cluster.RunFor(50);
        Assert.Equal(WorkflowState.Running, Assert.IsType<Shown>(cluster.AnswerTo(first)).View.State);
        var second = cluster.Begin(planner, new GetCommand("default", id, TimeSpan.Zero));
        cluster.RunFor(800);

        Assert.Null(cluster.AnswerTo(second));
        cluster.RunFor(500);
        Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.AnswerTo(second)).View.State);
    }
}
