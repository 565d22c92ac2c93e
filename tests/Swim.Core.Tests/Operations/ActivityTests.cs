using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

[Trait("Speed", "Slow")]
public sealed class ActivityTests
{
    private const string Retries = "echo(bad), retry:{max_attempts:2, backoff_ms:60000, max_backoff_ms:60000}";
    private const string Delayed = "{tasks:[{id:delay, wait_for:{delay:`60s`}}, {id:swim-job, depends_on:[delay], after(30000, 1)}]}";

    private static readonly ListCommand All = new("default", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { WithDetails = true };

    [Theory]
    [InlineData("{id:a, echo(1)}", "None")]
    [InlineData("{id:a, after(20000, 1)}, {id:b, tool:`pdf:render`}", "Running")]
    [InlineData("{id:b, tool:`pdf:render`}, {id:g, tasks:[{id:a, after(20000, 1)}]}", "Running")]
    [InlineData("{id:a, " + Retries + "}, {id:g, foreach:[1,2], tool:`pdf:render`}", "Queued")]
    [InlineData("{id:a, wait_for:{delay:`1s`}}, {id:b, depends_on:[a], tool:`pdf:render`}", "Queued")]
    [InlineData("{id:w, wait_for:{delay:`10s`}}, {id:a, " + Retries + "}", "Retrying")]
    [InlineData("{id:a, echo(1), compensate:{" + Retries + "}}, {id:b, depends_on:[a], echo(bad)}", "Retrying")]
    [InlineData("{id:e, wait_for:{event:go}}, {id:g, tasks:[{id:a, wait_for:{delay:`7d`}}]}", "Scheduled")]
    [InlineData("{id:a, echo(1), until:`$OUTPUT[a] == 2`, every:`1h`}", "Scheduled")]
    [InlineData("{id:a, wait_for:{event:go, timeout:`1h`}}, {id:b, depends_on:[a], echo(1)}", "Waiting")]
    [Trait("Speed", "Long")]
    public void View_list_filter_and_counts_agree_on_the_activity(string tasks, string name)
    {
        var (cluster, expected) = (new FlowCluster().Submit($"{{tasks:[{tasks}]}}").Pass(2_000), Enum.Parse<RunActivity>(name));

        Assert.Equal(expected, cluster.Show().Brief!.Activity);
        Assert.Equal(cluster.Show().Brief, Assert.Single(List(cluster, All)).Brief);
        foreach (var activity in Enum.GetValues<RunActivity>().Skip(1))
        {
            var count = activity == expected ? 1 : 0;
            Assert.Equal(count, PartsOf(cluster).Sum(part => part.Activities[(int)activity]));
            Assert.Equal(count, List(cluster, All with { Activities = (byte)(1 << (int)activity) }).Count);
        }
    }

    [Fact]
    public void A_retry_has_its_time_and_its_failure_and_waits_for_the_resume_once_it_is_due()
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:g, tasks:[{{id:a, {Retries}}}]}}]}}").Pass(1_000);
        var row = Assert.Single(List(cluster, All));
        Assert.InRange(row.Brief!.DueUnixMs - cluster.Nodes.NowMs, 25_000, 75_000);
        Assert.Equal(new FailedAttempt(1, new("g/a", "builtin:echo", "BAD", "no")), row.Details!.Retry);

        cluster.SetPause(true);

        Assert.Equal(RunActivity.Retrying, cluster.Show().Brief!.Activity);
        Assert.Equal(new RunBrief(RunActivity.Waiting, 0, "k", ""), cluster.Pass(80_000).Show().Brief);
    }

    [Fact]
    public void A_job_is_no_backlog_until_its_delay_has_ended_also_in_hindsight()
    {
        var cluster = new FlowCluster().Submit(Delayed).Pass(40_000);
        Assert.InRange(cluster.Show().Brief!.DueUnixMs - cluster.Show().CreatedUnixMs, 60_000, 60_100);
        Assert.All(SlotsOf(cluster), static slot => Assert.Equal(slot.Open, slot.Scheduled));

        var slots = SlotsOf(cluster.Pass(80_000));

        Assert.Equal((6, 4), (slots.Sum(static slot => slot.Open), slots.Sum(static slot => slot.Scheduled)));
        Assert.Equal(new AddedTaskCount(1, 1), List(cluster, All)[0].Details!.Added);
    }

    [Fact]
    public void A_later_round_is_no_backlog_of_its_tool()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, echo(1), until:`$OUTPUT[a] == 2`, every:`7d`}]}").Pass(2_000);
        Assert.Empty(PartsOf(cluster).SelectMany(static part => part.Tools));
    }

    [Fact]
    public void A_list_by_key_has_only_that_key()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, echo($INPUT.n)}]}", "{n:7}");
        cluster.Nodes.Ask(1, KernelCluster.Submission(Loose.Json("{tasks:[{id:a, echo(1)}]}"), "k2"));

        var row = Assert.Single(List(cluster.Pass(2_000), All with { Key = "k" }));

        Assert.Equal(new RunBrief(RunActivity.None, 0, "k", "n: 7"), row.Brief);
        Assert.Empty(List(cluster, All with { Key = "K" }));
    }

    [Theory]
    [InlineData("{event:sign-off, approval:true}", true, 4)]
    [InlineData("{event:approved-by-bank, approval:false}", false, 4)]
    [InlineData("{event:approval}", true, 2)]
    public void The_mark_of_an_approval_outranks_its_name(string wait, bool isApproval, int level)
    {
        var document = $"{{tasks:[{{id:g, tasks:[{{id:a, wait_for:{wait}}}]}}]}}";
        var details = List(new FlowCluster().Submit(document).Pass(2_000), All)[0].Details!;

        Assert.Equal((isApproval, isApproval), (details.Concerns == Concerns.Approval, Assert.Single(details.Waits).NeedsApproval));
        Assert.Equal(level, CanonicalWorkflow.LevelOf(Loose.Canonical(document)));
    }

    [Theory]
    [InlineData("{delay:`1s`, approval:true}", "goes with 'event'")]
    [InlineData("{event:go, approval:$INPUT.x}", "must be true or false")]
    public void A_wrong_mark_is_refused(string wait, string says) =>
        Assert.Contains(says, Assert.Single(Loose.Read($"{{tasks:[{{id:a, wait_for:{wait}}}]}}").Errors).Message, StringComparison.Ordinal);

    private static IReadOnlyList<OverviewPart> PartsOf(FlowCluster cluster) =>
        Assert.IsType<Overview>(cluster.Nodes.Ask(1, new OverviewCommand("default", BucketSet.All()))).Parts;

    private static List<SlotTally> SlotsOf(FlowCluster cluster) => [.. PartsOf(cluster).SelectMany(static part => part.Slots)];

    private static IReadOnlyList<WorkflowSummary> List(FlowCluster cluster, ListCommand list) =>
        Assert.IsType<Listed>(cluster.Nodes.Ask(1, list)).Workflows;
}
