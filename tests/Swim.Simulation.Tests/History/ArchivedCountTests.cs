using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>Counts keep a tally for each history file, until one of its workflows changes.</summary>
public sealed class ArchivedCountTests
{
    private static readonly OverviewCommand Statistics = new("default", BucketSet.All());

    [Fact]
    public void Counts_follow_the_files_and_read_none_twice()
    {
        var cluster = new SealingCluster();
        var failed = cluster.Seal(["a", "b", "c"], Labeled(SealingCluster.Fails));
        cluster.Seal(["d"]);
        Assert.Equal((0, 3, 3), Count(cluster));

        cluster.Seal(["e", "f"], Labeled(SealingCluster.Succeeds));
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", failed[0])));
        cluster.Run(20);
        Assert.Equal((2, 2, 2), Count(cluster));

        foreach (var name in cluster.FilesOf()) cluster.Nodes[0].Disk.Delete(name);
        cluster.Run(0.1);
        Assert.Equal((2, 2, 2), Count(cluster));
    }

    private static string Labeled(string document) => """{"labels":{"q":"a"},""" + document[1..];

    private static (int Succeeded, int Failed, int InOverview) Count(SealingCluster cluster)
    {
        var counts = Assert.Single(Assert.IsType<Overview>(cluster.Ask(Statistics with { Labels = new("q", "") })).Parts).LabelCounts!;
        var failures = Assert.Single(Assert.IsType<Overview>(cluster.Ask(Statistics)).Parts).Failures;
        return (In(WorkflowState.Succeeded), In(WorkflowState.Failed), failures.Sum(static group => group.Count));

        int In(WorkflowState state) => counts.Where(count => count.Group.State == state).Sum(static count => count.Count);
    }
}
