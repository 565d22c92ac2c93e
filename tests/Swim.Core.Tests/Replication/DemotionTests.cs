using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>No message reaches or leaves node 1, but all three nodes answer probes.</summary>
public sealed class DemotionTests
{
    private const int JobCount = 12;
    private const string Echo = "{tasks: [{id: a, echo(1)}]}";

    private readonly List<int> _startedOn = [];
    private readonly KernelCluster _cluster;
    private LinkReport _report = LinkReport.None;

    public DemotionTests()
    {
        _cluster = new KernelCluster(3, meta: (node, usual) => node == 1 ? usual with { Links = _report } : usual)
        {
            Tool = (node, _) =>
            {
                _startedOn.Add(node);
                return null;
            },
        };
        _cluster.RunFor(1_000);
    }

    [Fact]
    public void The_others_run_its_work_and_it_repeats_none_of_it()
    {
        SubmitDelayed("20s");
        Block();

        Demote();
        _cluster.RunFor(30_000);

        Assert.Equal(JobCount, _startedOn.Count);
        Assert.DoesNotContain(1, _startedOn);
    }

    [Fact]
    public void It_runs_the_jobs_that_were_submitted_only_to_it()
    {
        Block();
        Submit(1, KernelCluster.GeneratedKey(1), Echo);

        Demote();
        Submit(1, KernelCluster.GeneratedKey(2), Echo);
        _cluster.RunFor(3_000);

        Assert.Equal([1, 1], _startedOn);
    }

    [Fact]
    public void A_node_that_restarts_with_a_wrong_clock_runs_nothing_early_and_accepts_no_write()
    {
        SubmitDelayed("2d");
        _cluster.Kill(1);
        _cluster.SetClocks(TimeSpan.FromDays(3), 1);
        Block();

        _cluster.Reboot(1);
        _cluster.Replicas[new NodeId(1)].OnRoundTrip(new NodeId(2), TimeSpan.FromMilliseconds(1));
        _cluster.RunFor(20_000);
        Demote();
        _cluster.RunFor(120_000);

        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(_cluster.Ask(1, Job("new", Echo), withinMs: 60_000)).Reason);
        Assert.Empty(_startedOn);

        _cluster.Kill(2);
        _cluster.Kill(3);
        _cluster.RunFor(120_000);

        Assert.Empty(_startedOn);
    }

    [Fact]
    public void If_it_decides_alone_it_runs_a_job_that_only_it_accepted_before_a_restart()
    {
        SubmitDelayed("3m");
        _cluster.RunFor(70_000);
        SubmitDelayed("1h");
        Block();
        Demote(LinkError.NoResponse);
        Submit(1, KernelCluster.GeneratedKey(1), Delayed("2m"));
        _cluster.RunFor(1_000);

        _cluster.Kill(1);
        _cluster.Adjust = KernelCluster.DecidingAlone;
        _cluster.Reboot(1);
        _cluster.Replicas[new NodeId(1)].OnRoundTrip(new NodeId(2), TimeSpan.FromMilliseconds(1));
        _cluster.RunFor(150_000);

        Assert.Equal((JobCount + 1, 1), (_startedOn.Count, _startedOn.Count(static node => node == 1)));
    }

    [Fact]
    public void It_rejects_the_cancellation_of_a_job_that_the_others_run()
    {
        var shared = Submit(2, "shared", Delayed("1h"));
        _cluster.RunFor(1_000);
        Block();
        Demote();
        var own = Submit(1, KernelCluster.GeneratedKey(1), Delayed("1h"));

        var reply = _cluster.Ask(1, new CancelCommand("default", shared), withinMs: 60_000);

        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(reply).Reason);
        Assert.IsNotType<Refused>(_cluster.Ask(1, new CancelCommand("default", own)));
    }

    [Theory]
    [InlineData(ScheduleAction.Trigger)]
    [InlineData(ScheduleAction.Pause)]
    [InlineData(ScheduleAction.Delete)]
    internal void It_rejects_commands_for_a_schedule_that_the_others_run(ScheduleAction action)
    {
        var save = new ScheduleCommand("default", "report", ScheduleAction.Replace)
        {
            Timing = new("@every 1h"),
            Definition = Loose.Canonical(Echo),
        };
        Assert.IsNotType<Refused>(_cluster.Ask(2, save));
        _cluster.RunFor(1_000);
        Block();
        Demote();

        var reply = _cluster.Ask(1, new ScheduleCommand("default", "report", action), withinMs: 60_000);

        Assert.Equal(RefusalReason.Unavailable, Assert.IsType<Refused>(reply).Reason);
        Assert.IsNotType<Refused>(_cluster.Ask(1, save, withinMs: 60_000));
        Assert.Empty(_startedOn);
    }

    [Fact]
    public void A_running_node_does_not_follow_a_step_of_its_clock_that_has_cut_it_off()
    {
        Block();
        _cluster.SetClocks(TimeSpan.FromDays(3), 1);
        _cluster.RunFor(25_000);

        Demote();
        _cluster.RunFor(120_000);
        _cluster.Kill(2);
        _cluster.RunFor(120_000);

        Assert.Equal(0, _cluster.AheadMsOf(1));
    }

    [Fact]
    public void Explain_names_the_broken_link()
    {
        var id = Submit(2, "gpu", "{tasks: [{id: a, echo(1), capabilities: [gpu]}]}");
        Block();

        Demote(LinkError.Certificate);

        var explained = Assert.IsType<Explained>(_cluster.Ask(2, new ExplainCommand("default", id, "")));
        Assert.Contains("n1 can't call n2 at h2:1: TLS failed", Assert.Single(explained.Tasks).Text, StringComparison.Ordinal);
    }

    private static string Delayed(string delay) =>
        $"{{tasks: [{{id: w, wait_for: {{delay: {delay}}}}}, {{id: a, depends_on: [w], echo(1)}}]}}";

    private static SubmitCommand Job(string key, string document) => KernelCluster.Submission(Loose.Json(document), key);

    private WorkflowId Submit(int node, string key, string document) => Assert.IsType<Submitted>(_cluster.Ask(node, Job(key, document))).Id;

    private void SubmitDelayed(string delay)
    {
        for (var job = 0; job < JobCount; job++) Submit(2, $"job-{delay}-{job}", Delayed(delay));
        _cluster.RunFor(1_000);
    }

    private void Block() => _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);

    private void Demote(LinkError error = LinkError.Clock)
    {
        _report = new LinkReport
        {
            IsCutOff = true,
            Broken = [new(new NodeId(2), error, true), new(new NodeId(3), error, true)],
        };
        _cluster.Announce();
        _cluster.RunFor(2_000);
    }
}
