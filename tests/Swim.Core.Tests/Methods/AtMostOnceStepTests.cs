using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

/// <summary>An at-most-once step whose run moves to another planner between the step's claim and its first heartbeat.</summary>
public sealed class AtMostOnceStepTests
{
    private const int AtMostOnceDocument = 3;
    private const int ImpatientDocument = 5;
    private const int Joiner = 4;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_runs_once_if_a_joining_node_becomes_the_planner(bool wasDispatched)
    {
        var run = new HandRun(4, absent: 1, key: KeyPlannedByJoiner());
        var first = run.Take("method");
        var votes = 0;
        run.Cluster.Loses = send => !wasDispatched && send.Message is TermVotes && ++votes > 1;
        run.Decide(first, Call(1) with { Document = AtMostOnceDocument });
        var step = run.TryTake("step", 100);
        Assert.Equal(wasDispatched, step is not null);

        run.Cluster.Join(Joiner);
        run.Cluster.Loses = IsHeartbeat;

        step ??= run.Take("step");
        Assert.Null(run.TryTake("step"));
        run.Succeed(step, "7");
        Assert.Equal("Succeeded 1 7", run.Decide(Return()));
    }

    [Fact]
    public void It_does_not_run_again_if_a_deposed_planner_s_claim_hides_the_claim_that_was_dispatched()
    {
        var run = new HandRun(3);
        var cluster = run.Cluster;
        var first = run.Take("method");
        var owners = cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(run.Id.Place));
        var (deposed, executor) = ((int)owners[0].Value, (int)owners[2].Value);
        for (var node = 1; node <= 3; node++) cluster.SetDraining(node, isDraining: true);
        cluster.RunFor(100);
        run.Decide(first, Call(1) with { Document = AtMostOnceDocument });
        cluster.RunFor(500);

        cluster.Loses = IsHeartbeat;
        cluster.CutUnaware(deposed);
        cluster.SetDraining(executor, isDraining: false);
        var step = run.Take("step");
        cluster.SetDraining(deposed, isDraining: false);
        cluster.RunFor(2_000);
        cluster.Heal();

        Assert.Null(run.TryTake("step", 20_000));
        var status = cluster.Replicas[owners[1]].Find(step.Assignment.Dispatch.Attempt.Workflow)!.StatusOf(0)!;
        Assert.Equal((TaskState.Claimed, owners[0]), (status.State, status.Detail.Executor));
    }

    // The retry would use up an attempt's number, which another planner may have started. With three nodes, a draining node also
    // hands the attempt back first, which must not delay the failure.
    [Theory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void It_is_retried_for_lack_of_a_slot_only_if_no_other_node_can_plan_it(int nodes, bool isRetried)
    {
        var run = new HandRun(nodes);
        var first = run.Take("method");
        for (var node = 1; node <= nodes; node++) run.Cluster.SetDraining(node, isDraining: true);
        run.Cluster.RunFor(100);
        run.Decide(first, Call(1) with { Document = ImpatientDocument });
        run.Cluster.RunFor(500);

        for (var node = 1; node <= nodes; node++) run.Cluster.SetDraining(node, isDraining: false);

        Assert.Equal(isRetried, run.TryTake("step") is not null);
        if (!isRetried) Assert.EndsWith("NO_SLOT", run.Decide(Return()));
    }

    private static bool IsHeartbeat(SendToPeer send) => send.Message is AttemptsHeld or AttemptsRunning;

    private static string KeyPlannedByJoiner()
    {
        var map = BucketMap.Build(7, Enumerable.Range(1, 4).Select(static node => new RingMember(new NodeId((ulong)node), "")), 3);
        return Enumerable.Range(0, 1_000).Select(static number => $"k{number}")
            .First(key => map.HomeOwners(Buckets.BucketOf(WorkflowId.PlaceOf("default", key)))[0] == new NodeId(Joiner));
    }
}
