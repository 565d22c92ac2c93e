using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>A quorum check that has passed says nothing about what the other owners did afterward.</summary>
public sealed class RepeatedCheckTests
{
    [Fact]
    public void A_node_that_has_let_a_rival_go_ahead_does_not_claim_with_its_earlier_check()
    {
        var cluster = new FlowCluster();
        var nodes = cluster.Nodes;
        var job = KernelCluster.Submission(Loose.Json("{tasks: [{id: pay, echo(1), at_most_once: true}]}"), KernelCluster.GeneratedKey(3));
        var (first, second, third) = OwnersOf(nodes, job);

        // The second owner proposes while the first is away, and gets no answer.
        nodes.Cut((int)first.Value);
        nodes.IsLost = static (_, _, message) => message is CheckAnswers;
        Assert.IsType<Submitted>(nodes.Ask((int)second.Value, job));
        Assert.Empty(cluster.Pass(3_000).Starts);

        // The first returns, takes over and answers. Then it gets the answers to its own check, and is cut off with its claim.
        var (hasAnswered, isCutOff) = (false, false);
        nodes.IsLost = (from, to, message) =>
        {
            if (from == first && to != first && isCutOff) return true;
            if (message is not CheckAnswers) return false;
            if (from == third || (from == second && !hasAnswered)) return true;
            hasAnswered = true;
            isCutOff |= from == second;
            return false;
        };
        nodes.Heal();
        nodes.RunUntil(() => cluster.Starts.Count > 0, 10_000);
        Assert.Equal(["pay"], cluster.Started);
        nodes.Cut((int)first.Value);
        nodes.IsLost = static (_, _, _) => false;

        cluster.Pass(90_000);

        Assert.Equal(["pay"], cluster.Started);
        var shown = Assert.IsType<Shown>(nodes.Ask((int)second.Value, new GetCommand("default", job.Id, TimeSpan.Zero)));
        Assert.Equal("LOST", FlowCluster.StatesOf(shown.View));
    }

    [Fact]
    public void A_retry_does_not_start_with_the_check_of_the_first_attempt()
    {
        var cluster = new FlowCluster();
        var job = KernelCluster.Submission(
            Loose.Json("{tasks: [{id: pay, echo(ask), at_most_once: true, retry: {max_attempts: 2, backoff_ms: 5000}}]}"));
        Assert.IsType<Submitted>(cluster.Nodes.Ask(1, job));
        Assert.Single(cluster.Pass(1_000).Starts);

        cluster.Ask = static _ => "1";
        cluster.Nodes.Cut((int)OwnersOf(cluster.Nodes, job).First.Value);
        cluster.Pass(30_000);

        Assert.Equal([1, 2], cluster.Starts.Select(static start => start.Attempt.Attempt));
    }

    // The run has had two planners, so its failure waits for the heartbeats of any other attempt.
    [Fact]
    public void A_task_does_not_fail_with_the_check_from_before_the_silence()
    {
        var cluster = new FlowCluster();
        var nodes = cluster.Nodes;
        var job = KernelCluster.Submission(
            Loose.Json("{tasks: [{id: wait, wait_for: {delay: 20s}}, {id: pay, depends_on: [wait], fail()}]}"));
        Assert.IsType<Submitted>(nodes.Ask(1, job));
        var (first, second, _) = OwnersOf(cluster.Pass(1_000).Nodes, job);
        nodes.Kill((int)first.Value);
        nodes.RunUntil(() => cluster.Starts.Count > 0, 40_000);

        cluster.Pass(3_000).Nodes.IsLost = static (_, _, message) => message is CheckAnswers;

        Assert.Equal(WorkflowState.Running, cluster.Pass(15_000).Nodes.Replicas[second].Peek(job.Id)!.State);
        nodes.IsLost = static (_, _, _) => false;
        Assert.Equal(WorkflowState.Partial, cluster.Pass(5_000).Nodes.Replicas[second].Peek(job.Id)!.State);
    }

    private static (NodeId First, NodeId Second, NodeId Third) OwnersOf(KernelCluster nodes, SubmitCommand job)
    {
        var owners = nodes.Replicas.Values.First().Placement!.ActingOwners(job.Bucket);
        return (owners[0], owners[1], owners[2]);
    }
}
