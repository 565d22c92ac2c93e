using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>Counts reuse the tallies of the runs that haven't changed, and still agree with lists.</summary>
[Trait("Speed", "Slow")]
public sealed class CachedCountTests
{
    private const string Succeeds = """{"labels":{"q":"a"},"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":1}}]}""";
    private const string Unlabeled = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":1}}]}""";
    private const string Waits = """{"labels":{"q":"b","p":"1"},"tasks":[{"id":"a","wait_for":{"event":"go"}}]}""";

    private const string Delayed = """
        {"labels":{"q":"c"},"tasks":[{"id":"delay","wait_for":{"delay":"40s"}},{"id":"swim-job","depends_on":["delay"],"tool":"no:one"}]}
        """;

    private static readonly OverviewCommand Statistics = new("default", BucketSet.All());
    private static readonly OverviewCommand ByLabel = Statistics with { Labels = new("q", "p") };

    private int _keys;

    [Theory, InlineData(1), InlineData(3)]
    public void Counts_follow_every_change_and_the_passing_of_time(int nodes)
    {
        var cluster = new KernelCluster(nodes, adjust: static (_, usual) => usual with { WorkflowsPerStep = 2 });
        var ids = Submit(cluster, 60, Succeeds, Waits, Unlabeled, Delayed, Succeeds);
        AssertCounts(cluster, succeeded: 36);
        Assert.Equal(12, CountsOf(cluster).Where(static count => count.Group.IsAtStartWithFlag).Sum(static count => count.Count));

        Assert.IsType<Operated>(cluster.Ask(1, new DeleteCommand("default", ids[5])));
        Assert.IsType<CancelAccepted>(cluster.Ask(1, new CancelCommand("default", ids[21])));
        Assert.IsType<Operated>(cluster.Ask(1, new PauseCommand("default", ids[38], IsPaused: true)));
        AssertCounts(cluster, succeeded: 35);

        Submit(cluster, 20, Succeeds);
        AssertCounts(cluster, succeeded: 55);
        cluster.RunFor(45_000);
        AssertCounts(cluster, succeeded: 55);
        Assert.Equal(11, CountsOf(cluster).Where(static count => count.Group.Activity == RunActivity.Queued).Sum(static one => one.Count));
    }

    [Fact]
    public void Only_the_first_count_of_many_runs_takes_more_than_one_turn()
    {
        var cluster = new KernelCluster(1, adjust: static (_, usual) => usual with { WorkflowsPerStep = 6 });
        Submit(cluster, 900, Succeeds);
        foreach (var command in new[] { Statistics, ByLabel })
        {
            Assert.False(IsAnsweredAtOnce(command));
            Submit(cluster, 5, Succeeds);
            Assert.True(IsAnsweredAtOnce(command));
        }

        bool IsAnsweredAtOnce(Command command)
        {
            var startMs = cluster.NowMs;
            cluster.Ask(1, command);
            return cluster.NowMs == startMs;
        }
    }

    private static List<LabelCount> CountsOf(KernelCluster cluster) =>
        [.. Assert.IsType<Overview>(cluster.Ask(1, ByLabel)).Parts.SelectMany(static part => part.LabelCounts!)];

    private static void AssertCounts(KernelCluster cluster, int succeeded)
    {
        cluster.RunFor(2_000);
        var list = new ListCommand("default", ListPlace.Start, 1_000, 0, "", "", BucketSet.All()) { Search = new(["q"]) };
        var rows = Assert.IsType<Listed>(cluster.Ask(1, list)).Workflows;
        var listed = rows.Select(static row => (row.State, row.Brief?.Activity ?? RunActivity.None, row.Facts!.IsPaused));
        var counted = CountsOf(cluster)
            .SelectMany(static count => Enumerable.Repeat((count.Group.State, count.Group.Activity, count.Group.IsPaused), count.Count));
        Assert.Equal(listed.Order(), counted.Order());

        var parts = Assert.IsType<Overview>(cluster.Ask(1, Statistics)).Parts;
        Assert.Equal(succeeded, parts.SelectMany(static part => part.Slots).Sum(static slot => slot.Succeeded));
        Assert.Equal(rows.Count(static row => !row.State.IsTerminal()), parts.Sum(static part => part.Slots[^1].Open));
        foreach (var activity in new[] { RunActivity.Scheduled, RunActivity.Queued, RunActivity.Waiting })
            Assert.Equal(rows.Count(row => row.Brief?.Activity == activity), parts.Sum(part => part.Activities[(int)activity]));
    }

    private List<WorkflowId> Submit(KernelCluster cluster, int count, params string[] documents)
    {
        var jobs = Enumerable.Range(0, count)
            .Select(at => KernelCluster.Submission(documents[at % documents.Length], KernelCluster.GeneratedKey(++_keys))).ToList();
        foreach (var job in jobs) Assert.IsType<Submitted>(cluster.Ask(1, job));
        cluster.RunFor(2_000);
        return jobs.ConvertAll(static job => job.Id);
    }
}
