using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>What a node starts while it reaches at most half of the members.</summary>
public sealed class MinorityTests
{
    private const int Jobs = 20;
    private const string Echo = "{tasks: [{id: a, echo(1)}]}";
    private const string Limited = "{tasks: [{id: a, echo(1), concurrency: {key: k, max: 1}}]}";
    private const string Delayed = "{tasks: [{id: w, wait_for: {delay: 20s}}, {id: a, depends_on: [w], echo(1)}]}";

    private readonly List<int> _startedOn = [];
    private KernelCluster _cluster = null!;
    private int _submissions;

    [Theory]
    [InlineData(3, new[] { 1 })]
    [InlineData(5, new[] { 1, 2 })]
    public void Jobs_that_the_majority_has_cancelled_never_run(int nodes, int[] side)
    {
        Start(nodes);
        var jobs = SubmitMany(Delayed);
        _cluster.Cut(side);
        _cluster.RunFor(2_000);
        foreach (var job in jobs) Assert.IsType<CancelAccepted>(_cluster.Ask(nodes, new CancelCommand("default", job)));

        _cluster.RunFor(25_000);
        _cluster.Heal();
        _cluster.RunFor(10_000);

        Assert.Empty(_startedOn);
        Assert.False(IsInMinority(1));
    }

    [Theory]
    [InlineData(3, new[] { 1 })]
    [InlineData(4, new[] { 1, 2 })]
    [InlineData(5, new[] { 1, 2 })]
    public void New_jobs_run_on_the_smaller_side(int nodes, int[] side)
    {
        Start(nodes);
        _cluster.Cut(side);

        SubmitMany(Echo);

        Assert.Equal(Jobs, _startedOn.Count);
    }

    [Fact]
    public void Neither_half_of_an_even_split_starts_stored_jobs_until_it_ends()
    {
        Start(4);
        SubmitMany(Delayed);
        _cluster.Cut(1, 2);
        _cluster.RunFor(25_000);
        Assert.Empty(_startedOn);

        _cluster.Heal();
        _cluster.RunFor(1_000);

        Assert.Equal(Jobs, _startedOn.Count);
    }

    [Fact]
    public void A_job_with_a_limit_is_only_stored_until_a_majority_returns()
    {
        Start(3);
        _cluster.Cut(1);
        var job = Submit(Limited);
        _cluster.RunFor(30_000);
        Assert.Empty(_startedOn);
        AssertExplained(job, "n1 reaches only 1 of 3 members");

        _cluster.Heal();
        _cluster.RunFor(12_000);

        Assert.Single(_startedOn);
    }

    [Fact]
    public void The_health_names_the_remedy_once()
    {
        Start(3);
        _cluster.Cut(1);
        Submit("{tasks: [{id: a, fail()}]}");
        _cluster.RunFor(40_000);

        var node = _cluster.Replicas[new NodeId(1)];
        var health = $"{node.DegradedReason} {node.HeldWork.Report}";

        Assert.Matches("Member n2 is down.*reaches only 1 of 3 members.*Held decisions: 1", health);
        Assert.All(["swim remove", "DecideAloneAfter"], remedy => Assert.Equal(2, health.Split(remedy).Length));
    }

    [Theory, InlineData("hf-lock/report", true), InlineData("hf/report", false)]
    public void Only_the_lease_of_a_Hangfire_lock_expires_in_a_minority(string key, bool expires)
    {
        Start(3);
        var lease = KernelCluster.Submission(Loose.Json("{tasks: [{id: w, wait_for: {delay: 20s}}]}"), key);
        Assert.IsType<Submitted>(_cluster.Ask(1, lease));
        _cluster.RunFor(1_000);

        _cluster.Cut(1);
        _cluster.RunFor(25_000);

        Assert.True(IsInMinority(1));
        Assert.Equal(expires, _cluster.Replicas[new NodeId(1)].Peek(lease.Id)!.State == WorkflowState.Succeeded);
    }

    [Fact]
    public void A_recurring_job_runs_only_on_the_majority()
    {
        Start(3);
        var save = new ScheduleCommand("default", "report", ScheduleAction.Replace)
        {
            Timing = new("@every 1s"),
            Definition = Loose.Canonical(Echo),
        };
        Assert.IsNotType<Refused>(_cluster.Ask(1, save));
        _cluster.RunFor(2_500);
        _cluster.Cut(1);
        _startedOn.Clear();
        var stored = _cluster.Replicas[new NodeId(1)].WorkflowCount;

        _cluster.RunFor(10_000);

        Assert.NotEmpty(_startedOn);
        Assert.DoesNotContain(1, _startedOn);
        Assert.Equal(stored, _cluster.Replicas[new NodeId(1)].WorkflowCount);
    }

    [Fact]
    public void A_stored_workflow_does_not_time_out_where_most_of_its_owners_are_in_the_minority()
    {
        Start(5);
        var jobs = SubmitMany("{timeout: 10s, tasks: [{id: w, wait_for: {delay: 1h}}]}");
        _cluster.Cut(1, 2);

        _cluster.RunFor(30_000);

        Assert.DoesNotContain(jobs, job => _cluster.Replicas[new NodeId(1)].Peek(job)?.State.IsTerminal() == true);
    }

    [Fact]
    public void Silence_is_noticed_before_any_member_is_declared_dead_and_a_repair_ends_it()
    {
        Start(3);
        var jobs = SubmitMany(Delayed);
        _cluster.IsLost = static (from, to, _) => from != to && to.Value == 1;
        _cluster.RunFor(5_500);
        Assert.Equal((true, false), (IsInMinority(1), IsInMinority(2)));
        foreach (var job in jobs) Assert.IsType<CancelAccepted>(_cluster.Ask(2, new CancelCommand("default", job)));

        _cluster.IsLost = static (_, to, message) => to.Value == 1 && message is not (ClockAsk or ClockTell);
        _cluster.RunFor(20_000);
        Assert.Equal(MinorityText.Repairing, WarningOf(1));
        _cluster.IsLost = static (_, _, _) => false;
        _cluster.RunFor(20_000);

        Assert.False(IsInMinority(1));
        Assert.Empty(_startedOn);
    }

    [Fact]
    public void Peers_that_still_answer_probes_get_more_time()
    {
        Start(3);
        _cluster.IsLost = static (from, to, _) => from != to && to.Value == 1;

        for (var second = 0; second < 9; second++)
        {
            _cluster.Replicas[new NodeId(1)].OnRoundTrip(new NodeId(2 + ((ulong)second % 2)), TimeSpan.FromMilliseconds(1));
            _cluster.RunFor(1_000);
        }

        Assert.Empty(_cluster.Notices.OfType<MinorityChanged>());
    }

    [Fact]
    public void A_restart_while_cut_off_releases_nothing()
    {
        Start(3);
        SubmitMany(Delayed);
        _cluster.Cut(1);
        _cluster.Kill(1);
        _cluster.Reboot(1);

        _cluster.RunFor(25_000);
        Assert.DoesNotContain(1, _startedOn);
        Submit(Echo);
        _cluster.RunFor(1_000);

        Assert.Single(_startedOn, 1);
    }

    [Fact]
    public void A_restart_of_the_other_owners_releases_nothing()
    {
        Start(3);
        SubmitMany(Delayed);
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        foreach (var node in (int[])[2, 3])
        {
            _cluster.Kill(node);
            _cluster.Reboot(node);
        }

        _cluster.Cut(1);
        _cluster.RunFor(25_000);

        Assert.Equal((Jobs, false), (_startedOn.Count, _startedOn.Contains(1)));
    }

    [Fact]
    public void New_owners_on_the_other_side_release_nothing()
    {
        _cluster = new KernelCluster(8, absent: 5);
        _cluster.RunFor(1_000);
        var jobs = SubmitMany("{tasks: [{id: w, wait_for: {delay: 20s}}]}");
        _cluster.IsLost = static (from, to, _) => from != to && (from.Value == 1 || to.Value == 1);
        for (var node = 4; node <= 8; node++) _cluster.Join(node);

        _cluster.Cut(1);
        _cluster.RunFor(25_000);

        Assert.All(jobs, job => Assert.Equal(WorkflowState.Running, _cluster.Replicas[new NodeId(1)].Peek(job)!.State));
    }

    [Fact]
    public void The_last_survivor_says_what_it_holds_back()
    {
        Start(3);
        var job = SubmitMany(Delayed)[0];
        _cluster.Stop(2);
        _cluster.Kill(3);

        _cluster.RunFor(25_000);

        Assert.Empty(_startedOn);
        Assert.Matches("1 of 3 members.*Down or cut off: n2, n3.*swim remove --force.*DecideAloneAfter", WarningOf(1));
        AssertExplained(job, WarningOf(1)!);
    }

    [Fact]
    public void A_node_acts_alone_after_the_time_that_the_user_has_chosen()
    {
        Start(3, TimeSpan.FromSeconds(30));
        SubmitMany(Delayed);
        _cluster.Kill(2);
        _cluster.Kill(3);
        _cluster.RunFor(29_000);
        Assert.Empty(_startedOn);

        _cluster.RunFor(3_000);

        Assert.Equal((Jobs, false), (_startedOn.Count, IsInMinority(1)));
    }

    [Fact]
    public void A_node_acts_alone_if_its_peers_have_shut_down_gracefully()
    {
        Start(3);
        SubmitMany(Delayed);
        _cluster.Stop(2);
        _cluster.Stop(3);

        _cluster.RunFor(25_000);

        Assert.Equal(Jobs, _startedOn.Count);
        Assert.Empty(_cluster.Notices.OfType<MinorityChanged>());
    }

    [Fact]
    public void A_member_whose_address_was_taken_over_does_not_count()
    {
        _cluster = new KernelCluster(4, absent: 1);
        _cluster.Kill(3);
        _cluster.Replace(3, 4);
        _cluster.RunFor(2_000);

        _cluster.Kill(2);

        Assert.False(IsInMinority(1));
    }

    private void Start(int nodes, TimeSpan? decideAloneAfter = null)
    {
        _cluster = new KernelCluster(nodes, adjust: (_, usual) => usual with { DecideAloneAfter = decideAloneAfter })
        {
            Tool = (node, _) =>
            {
                _startedOn.Add(node);
                return null;
            },
        };
        _cluster.RunFor(1_000);
    }

    private bool IsInMinority(int node) => WarningOf(node) is not null;

    private string? WarningOf(int node) => _cluster.Replicas[new NodeId((ulong)node)].HeldWork.Minority;

    private WorkflowId Submit(string document) => Assert.IsType<Submitted>(
        _cluster.Ask(1, KernelCluster.Submission(Loose.Json(document), KernelCluster.GeneratedKey(++_submissions)))).Id;

    private List<WorkflowId> SubmitMany(string document)
    {
        var jobs = Enumerable.Range(0, Jobs).Select(_ => Submit(document)).ToList();
        _cluster.RunFor(1_000);
        return jobs;
    }

    private void AssertExplained(WorkflowId job, string text)
    {
        var task = Assert.IsType<Explained>(_cluster.Ask(1, new ExplainCommand("default", job, ""))).Tasks[0];
        Assert.Equal(WaitReason.Majority, task.Reason);
        Assert.Contains(text, task.Text, StringComparison.Ordinal);
    }
}
