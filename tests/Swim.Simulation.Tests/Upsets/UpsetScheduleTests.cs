using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Upsets;

[Trait("Speed", "Slow")]
public sealed class UpsetScheduleTests
{
    private const string Gone = """{"tasks":[{"id":"g","tasks":[{"id":"a","tool":"gone:work"}]}]}""";
    private const string Work = """
        {"tasks":[{"id":"a","tool":"shop:work","arguments":{"tick":"${{ $RUN.scheduled_time }}"},"retry":{"max_attempts":2}}]}
        """;

    private static readonly ScheduleCommand Get = new("default", "often", ScheduleAction.Get);

    public static TheoryData<Upset> Upsets => [.. Enum.GetValues<Upset>()];

    [Theory, MemberData(nameof(Upsets))]
    [Trait("Speed", "Long")]
    public void A_stranded_run_is_kept_and_holds_no_tick(Upset upset)
    {
        var cluster = new UpsetCluster(upset);
        Save(cluster, Gone, period: 20);
        cluster.Run(22);
        var stranded = ProgressOf(cluster).Run;
        Save(cluster, Work, period: 20);

        cluster.Suffer();
        cluster.Run(100);

        Assert.Equal(WorkflowState.Running, cluster.StateOf(stranded));
        Assert.InRange(cluster.NowMs - cluster.Attempts[^1].AtMs, 0, 21_000);
    }

    [Theory, MemberData(nameof(Upsets))]
    [Trait("Speed", "Long")]
    public void Each_tick_is_caught_up_once(Upset upset)
    {
        var cluster = new UpsetCluster(upset);
        var fromMs = Save(cluster, Work, period: 3);
        cluster.Run(7);

        cluster.Suffer();
        cluster.Run(100);
        RunPastTick(cluster, period: 3);
        cluster.Run(1);

        Assert.Equal((cluster.NowMs - fromMs) / 3_000, cluster.Attempts.Count);
        Assert.Equal(0, ProgressOf(cluster).Skipped);
        Assert.Distinct(cluster.Attempts.Select(static attempt => attempt.Arguments));
    }

    [Theory, InlineData(10, 8, 15), InlineData(60, 118, 23)]
    [Trait("Speed", "Long")]
    public void A_short_stop_queues_no_ticks_behind_a_run_that_waits_for_days(int period, int stopAt, int stop)
    {
        var cluster = new UpsetCluster(Upset.Restart) { Handler = static _ => new("QUOTA", "", Retryable: true, TimeSpan.FromDays(3)) };
        Save(cluster, Work, period);
        cluster.Run(stopAt - 1);

        cluster.StopFor(stop);
        cluster.Run(120);

        Assert.Single(cluster.Attempts);
        Assert.InRange(cluster.NowMs - ProgressOf(cluster).TickMs, 0, (period + 1) * 1_000);
    }

    [Theory, InlineData(10, 25), InlineData(2, 8), InlineData(5, 5), InlineData(1, 3)]
    [InlineData(1, 999, OverlapPolicy.CancelRunning), InlineData(2, 999, OverlapPolicy.CancelRunning)]
    [InlineData(5, 999, OverlapPolicy.CancelRunning), InlineData(10, 999, OverlapPolicy.CancelRunning)]
    [Trait("Speed", "Long")]
    internal void A_short_stop_leaves_no_backlog_for_a_slow_job(int period, int takes, OverlapPolicy overlap = OverlapPolicy.Skip)
    {
        var cluster = new UpsetCluster(Upset.Restart);
        Save(cluster, $$$"""{"tasks":[{"id":"w","wait_for":{"delay":"{{{takes}}}s"}}]}""", period, overlap);

        cluster.StopFor(22);
        cluster.Run(600);

        Assert.InRange(cluster.NowMs - ProgressOf(cluster).TickMs, 0, (period * 1_000) + ScheduleState.MissedAfterMs);
    }

    [Theory, InlineData(OverlapPolicy.Skip), InlineData(OverlapPolicy.CancelRunning)]
    internal void A_job_that_is_quicker_than_its_period_finishes_each_tick_of_a_long_stop(OverlapPolicy overlap)
    {
        const string Slow = """
            {"tasks":[{"id":"w","wait_for":{"delay":"2s"}},{"id":"a","depends_on":["w"],"tool":"shop:work"}]}
            """;
        var cluster = new UpsetCluster(Upset.Restart);
        var fromMs = Save(cluster, Slow, period: 5, overlap);

        cluster.StopFor(60);
        cluster.Run(120);
        RunPastTick(cluster, period: 5);
        cluster.Run(2);

        Assert.Equal((cluster.NowMs - fromMs) / 5_000, cluster.Attempts.Count);
    }

    private static void RunPastTick(UpsetCluster cluster, int period) =>
        cluster.Run(period + 1 - (cluster.NowMs % (period * 1_000) / 1_000.0));

    // Gives the time of the last tick before the schedule was saved.
    private static long Save(UpsetCluster cluster, string json, int period, OverlapPolicy overlap = OverlapPolicy.Skip)
    {
        RunPastTick(cluster, period);
        Assert.IsType<ScheduleShown>(cluster.Ask(new ScheduleCommand("default", "often", ScheduleAction.Replace)
        {
            Timing = new($"@every {period}s", Overlap: overlap, CatchUp: CatchUpPolicy.All),
            Definition = SealingCluster.Submission("", json).Definition,
        }));
        return cluster.NowMs - (cluster.NowMs % (period * 1_000));
    }

    private static ScheduleProgress ProgressOf(UpsetCluster cluster) => Assert.IsType<ScheduleShown>(cluster.Ask(Get)).View!.Progress;
}
