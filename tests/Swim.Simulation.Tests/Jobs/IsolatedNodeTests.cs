using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>Jobs are submitted to a node that has just lost its network.</summary>
public sealed class IsolatedNodeTests
{
    private const int Jobs = 30;

    [Theory, InlineData(2), InlineData(3), InlineData(5), InlineData(20)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Its_jobs_run_within_45_seconds(int nodes) => AssertJobsRun(nodes);

    [Fact]
    [Trait("Speed", "Long")]
    public void Its_jobs_run_within_45_seconds_in_a_large_cluster() => AssertJobsRun(100);

    private static void AssertJobsRun(int nodes)
    {
        var cluster = new Simulator(seed: 1, nodes);
        foreach (var node in cluster.Nodes) node.Start();
        cluster.RunFor(TimeSpan.FromSeconds(10));
        var isolated = cluster.Nodes[0];
        Assert.Equal(nodes, isolated.Replica!.Placement!.LiveMembers);
        int[] others = [.. Enumerable.Range(1, nodes - 1)];
        cluster.Inflict(new CutFault([0], others));
        cluster.Inflict(new CutFault(others, [0]));

        var submissions = Enumerable.Range(0, Jobs).Select(static job => SealingCluster.Submission($"{job:x32}")).ToList();
        submissions.ForEach(Submit);
        cluster.RunFor(TimeSpan.FromSeconds(44));

        var states = new List<WorkflowState?>();
        foreach (var job in submissions) isolated.Ask(SealingCluster.Get(job.Id), reply => states.Add((reply as Shown)?.View.State));
        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(Enumerable.Repeat<WorkflowState?>(WorkflowState.Succeeded, Jobs), states);

        // A job whose owners all seem to be up, but don't answer, is rejected. A client then submits it again.
        void Submit(SubmitCommand job) => isolated.Ask(job, reply =>
        {
            if (reply is not Submitted) Submit(job);
        });
    }
}
