using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workloads;
using Xunit;
using Xunit.Abstractions;

namespace Swim.Simulation.Tests.Jobs;

/// <summary>When nodes find that they lack a majority, with real failure detection. The output has the measured times.</summary>
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class MinorityTests(ITestOutputHelper output)
{
    private const int Seeds = 4;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private Simulator _cluster = null!;

    [Theory]
    [InlineData(3, 1, true, true, 6)]
    [InlineData(5, 2, true, true, 8)]
    [InlineData(20, 1, true, true, 8)]
    [InlineData(3, 1, true, false, 6)]
    [InlineData(3, 1, false, true, 20)]
    public void A_minority_notices_soon_and_continues_soon_after_the_heal(int nodes, int size, bool isDeaf, bool isMute, int secondsMax)
    {
        for (var seed = 1; seed <= (nodes > 5 ? 1 : Seeds); seed++)
        {
            Start(nodes, seed);
            int[] few = [.. Enumerable.Range(0, size)], others = [.. Enumerable.Range(size, nodes - size)];
            if (isDeaf) _cluster.Inflict(new CutFault(others, few));
            if (isMute) _cluster.Inflict(new CutFault(few, others));

            var noticed = Measure(() => few.All(IsInMinority), secondsMax);
            Assert.False(_cluster.RunUntil(() => !few.All(IsInMinority) || others.Any(IsInMinority), 40 * Second));
            _cluster.Heal();
            var resumed = Measure(() => !few.Any(IsInMinority), 30);

            output.WriteLine($"noticed after {noticed:0.0} s, resumed after {resumed:0.0} s");
        }
    }

    [Theory, InlineData(false, 4), InlineData(true, 12)]
    public void The_crash_of_one_of_three_nodes_holds_nothing_back(bool losesPower, int secondsMax)
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            Start(3, seed);
            var jobs = SubmitDelayed();
            _cluster.RunFor(1.9 * Second);
            var notices = 0;
            _cluster.Notices.OnNotice += (_, notice) => notices += notice is Core.Replication.MinorityChanged ? 1 : 0;

            _cluster.Inflict(new CrashFault(2, losesPower));

            output.WriteLine($"jobs finished after {Measure(() => jobs.TrueForAll(HasSucceeded), secondsMax):0.0} s");
            Assert.Equal(0, notices);
        }
    }

    [Fact]
    public void The_last_node_to_stop_acts_alone_after_its_restart()
    {
        Start(3);
        StopInTurn(2, 1, 0);

        Restart(0);

        Assert.False(IsInMinority(0));
    }

    [Fact]
    public void Nodes_that_stopped_earlier_wait_for_the_last_one()
    {
        Start(3);
        StopInTurn(2, 1, 0);

        Restart(2);
        Assert.True(IsInMinority(2));
        Restart(1);
        Assert.True(IsInMinority(1) && IsInMinority(2));
        Restart(0);

        Assert.DoesNotContain(Enumerable.Range(0, 3), IsInMinority);
    }

    [Fact]
    public void The_wait_for_the_last_node_outlasts_another_restart()
    {
        Start(3);
        StopInTurn(2, 1, 0);
        Restart(2);
        Restart(1);

        _cluster.Nodes[1].Crash(losesPower: true);
        Restart(1);
        Assert.True(IsInMinority(1) && IsInMinority(2));
        Restart(0);

        Assert.DoesNotContain(Enumerable.Range(0, 3), IsInMinority);
    }

    [Fact]
    public void A_limit_is_available_at_once_after_a_restart_beside_a_stopped_partner()
    {
        const string Job = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1},"concurrency":"db"}]}""";
        var job = SealingCluster.Submission($"{1:x32}", Job);
        Start(2);
        StopInTurn(1, 0);
        _cluster.Nodes[0].Start();

        for (var tries = 0; tries < 10 && !HasSucceeded(job.Id); tries++)
        {
            _cluster.RunFor(0.8 * Second);
            _cluster.Nodes[0].Ask(job, static _ => { });
        }

        // The lease of ten seconds hasn't expired yet.
        Assert.True(HasSucceeded(job.Id));
    }

    // Node 0 never saw node 1 return, so it learns only from node 2 that it must wait for it.
    [Fact]
    public void A_node_also_waits_for_those_that_outlasted_its_survivors()
    {
        Start(3);
        StopInTurn(1, 0);
        Restart(1);
        StopInTurn(2, 1);

        Restart(0);
        Restart(2);
        Assert.True(IsInMinority(0) && IsInMinority(2));
        Restart(1);

        Assert.DoesNotContain(Enumerable.Range(0, 3), IsInMinority);
    }

    [Fact]
    public void Nodes_that_return_behind_a_partition_do_not_overrule_the_one_that_acts_alone()
    {
        Start(3);
        StopInTurn(2, 1);
        _cluster.Inflict(new CutFault([0], [1, 2]));
        _cluster.Inflict(new CutFault([1, 2], [0]));

        Restart(1);
        Restart(2);

        Assert.Equal([1, 2], Enumerable.Range(0, 3).Where(IsInMinority));
    }

    [Fact]
    public void A_crash_during_a_rolling_restart_stops_nothing()
    {
        Start(3);
        StopInTurn(2, 1);
        Restart(1);
        _cluster.Inflict(new CrashFault(0, LosesPower: false));

        Restart(2);

        Assert.False(IsInMinority(1) || IsInMinority(2));
    }

    [Theory, InlineData(3), InlineData(5)]
    public void Limits_hold_across_both_sides_of_a_partition(int nodes) =>
        Assert.All(SplitWithLimits(nodes, decideAloneAfter: null).Checks, static check => Assert.Null(check.Value));

    [Fact]
    public void The_checkers_catch_a_minority_that_acts_alone() => Assert.Equal(
        ["LimitsHold", "MinorityHoldsBack"],
        SplitWithLimits(3, TimeSpan.Zero).Checks.Where(static check => check.Value is not null).Select(static check => check.Key));

    private static RunResult SplitWithLimits(int nodes, TimeSpan? decideAloneAfter)
    {
        var scenario = new Scenario("limits-split", "", static (prng, count) => new ScenarioPlan
        {
            Faults = new FaultPlan().Split(
                25 * Second, 55 * Second, [.. Enumerable.Range(0, count / 2)], [.. Enumerable.Range(count / 2, count - (count / 2))]),
            Work = new WorkloadPlan(120, 12 * Second, 90 * Second) { Rewrite = static (_, draw) => Limited(draw) },
            HealAt = 95 * Second,
            Within = 300 * Second,
            Checkers = static work =>
                [new LimitsHoldChecker(work!), new MinorityHoldsBackChecker(work!.Cluster), new EventuallyTerminalChecker(work)],
        });

        return ScenarioRunner.Run(
            scenario, nodes, seed: 1, cluster => cluster.World.Settings = drawn => drawn with { DecideAloneAfter = decideAloneAfter });
    }

    private static ExpectedRun Limited(Prng draw) => ScheduledRuns.With(
        ScheduledRuns.Flat(1, () => draw.Next(800)),
        () => new SchedulingSettings { Limits = [new Limit("only", 1, TimeSpan.Zero, OnLimit.Queue)] });

    private void Start(int nodes, int seed = 1)
    {
        _cluster = new Simulator((ulong)seed, nodes) { LookEvery = Second / 10 };
        foreach (var node in _cluster.Nodes) node.Start();
        _cluster.RunFor((15 + (seed / 4.0)) * Second);
    }

    private void StopInTurn(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            _cluster.Inflict(new DeployFault(node, Second) { Down = TimeSpan.FromHours(1) });
            _cluster.RunFor(3 * Second);
        }
    }

    private void Restart(int node)
    {
        _cluster.Nodes[node].Start();
        _cluster.RunFor(30 * Second);
    }

    private List<WorkflowId> SubmitDelayed()
    {
        const string Delayed = """
            {"tasks":[{"id":"w","wait_for":{"delay":"2s"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
            """;
        var jobs = Enumerable.Range(0, 30).Select(static job => SealingCluster.Submission($"{job:x32}", Delayed)).ToList();
        foreach (var job in jobs) _cluster.Nodes[0].Ask(job, static reply => Assert.IsType<Submitted>(reply));
        return jobs.ConvertAll(static job => job.Id);
    }

    private bool HasSucceeded(WorkflowId job) => _cluster.Nodes[0].Replica!.Peek(job)?.State == WorkflowState.Succeeded;

    private bool IsInMinority(int node) => _cluster.Nodes[node].Replica!.HeldWork.Minority is not null;

    private double Measure(Func<bool> condition, int secondsMax)
    {
        var start = _cluster.Elapsed;
        Assert.True(_cluster.RunUntil(condition, secondsMax * Second));
        return (_cluster.Elapsed - start).TotalSeconds;
    }
}
