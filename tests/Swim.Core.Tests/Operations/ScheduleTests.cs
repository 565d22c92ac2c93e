using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>Times are seconds since the clock's start, which is a multiple of the period of ten.</summary>
public sealed partial class ScheduleTests
{
    private const long StartMs = 1_700_000_000_000;

    private static readonly ScheduleTiming EveryTen = new("@every 10s");

    private static readonly ForgettingOptions Quick =
        new() { Retention = TimeSpan.FromSeconds(130), Grace = TimeSpan.FromSeconds(60), HintTtl = TimeSpan.FromSeconds(5) };

    private readonly List<(long Tick, long At)> _runs = [];
    private KernelCluster _cluster;
    private int _door = 1;

    public ScheduleTests() => _cluster = new KernelCluster(4, absent: 1, replicas: 4, forgetting: Quick) { Tool = Note };

    private string Runs => string.Join(' ', _runs.Select(static run => run.Tick == run.At ? $"{run.Tick}" : $"{run.Tick}@{run.At}"));

    private IEnumerable<long> Ticks => _runs.Select(static run => run.Tick);

    [Theory]
    [InlineData(OverlapPolicy.Skip, "10 30", 0)]
    [InlineData(OverlapPolicy.Queue, "10 20@22 30@34", 0)]
    [InlineData(OverlapPolicy.CancelRunning, "10 20 30 40", 3)]
    [InlineData(OverlapPolicy.Allow, "10 20 30 40", 0)]
    [Trait("Counter", "swim_schedule_skipped_total")]
    internal void A_tick_answers_a_run_that_has_not_ended(OverlapPolicy overlap, string runs, int stops)
    {
        Save(EveryTen with { Overlap = overlap }, takesMs: 12_000);
        Until(45);
        Assert.Equal((runs, stops), (Runs, _cluster.StopsMs.Count));
        Assert.Equal(overlap == OverlapPolicy.Skip ? 2 : 0, _cluster.Notices.OfType<TickOverlapped>().Count());
    }

    [Theory]
    [InlineData(CatchUpPolicy.Latest, 0, "200")]
    [InlineData(CatchUpPolicy.None, 0, "")]
    [InlineData(CatchUpPolicy.All, 0, "180 190 200 210 220 230")]
    [InlineData(CatchUpPolicy.All, 40_000, "200 210 220 230")]
    internal void Missed_ticks_run_as_far_as_the_policy_and_the_grace_period_allow(CatchUpPolicy policy, int windowMs, string ticks)
    {
        var period = policy == CatchUpPolicy.All ? 10 : 50;
        Save(new ScheduleTiming($"@every {period}s", Overlap: OverlapPolicy.Allow, CatchUp: policy, WindowMs: windowMs));
        for (var node = 1; node <= 3; node++) _cluster.Kill(node);
        Until(232);
        for (var node = 1; node <= 3; node++) _cluster.Revive(node);
        Until(239);
        Assert.Equal(ticks, string.Join(' ', Ticks.Distinct().Order()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_tick_has_one_run_through_a_partition_and_the_loss_of_a_node(int node)
    {
        Save(EveryTen);
        _cluster.Cut(node);
        Until(25);
        _cluster.Heal();
        Until(35);
        _cluster.Kill(node);
        _door = (node % 3) + 1;
        Until(55);
        Assert.Equal([10, 20, 30, 40, 50], Ticks);
        Assert.Equal(5, List(new RunSearch([])).Count);
    }

    [Fact]
    public void A_pause_skips_ticks_a_backfill_runs_those_that_had_no_run_and_a_trigger_counts_once()
    {
        Save(EveryTen, takesMs: 500);
        Until(15);
        Do(ScheduleAction.Pause);
        Until(35);
        Do(ScheduleAction.Resume);
        Until(42);
        _cluster.Ask(2, Command(ScheduleAction.Backfill) with { Range = new TickRange(StartMs, StartMs + 40_000) });
        Until(47);
        Assert.Equal([false, true], [((Submitted)Do(ScheduleAction.Trigger)).Existing, ((Submitted)Do(ScheduleAction.Trigger)).Existing]);
        Until(49);
        Assert.Equal([10, 40, 20, 30, 47], Ticks);
    }

    [Fact]
    public void Jitter_delays_each_run_by_another_time_within_its_bound()
    {
        Save(EveryTen with { JitterMs = 5_000 });
        Until(89);
        Assert.Equal(8, _runs.Count(static run => run.At - run.Tick is >= 0 and <= 5));
        Assert.True(_runs.DistinctBy(static run => run.At - run.Tick).Count() > 2, Runs);
    }

    [Fact]
    public void A_name_has_one_schedule_and_is_free_after_its_deletion()
    {
        Save(EveryTen);
        Assert.IsType<ScheduleShown>(Save(EveryTen));
        Assert.Equal("SCHEDULE_EXISTS", Assert.IsType<Refused>(Save(new("@every 20s"))).Code);
        Do(ScheduleAction.Delete);
        Until(25);
        Assert.Equal("SCHEDULE_NOT_FOUND", Assert.IsType<Refused>(Do(ScheduleAction.Get)).Code);
        Save(new("@every 20s"));
        Until(45);
        var list = new ListSchedulesCommand("default", ListPlace.Start, 9, BucketSet.All());
        var listed = Assert.IsType<SchedulesListed>(_cluster.Ask(_door, list));
        Assert.Equal(("40", "s"), (Runs, Assert.Single(listed.Schedules).View.Name));
    }

    [Fact]
    public void It_survives_in_a_bucket_that_has_collected_and_moves_to_a_new_owner()
    {
        DecideAlone();
        Save(new("@every 100s", Overlap: OverlapPolicy.Allow));
        var neighbour = new WorkflowId(Command(default).Id.Place ^ 1, 1);
        _cluster.Ask(1, new SubmitCommand(neighbour, "default", "", Loose.Canonical("{tasks:[{id:a, echo(1)}]}"), default, AckLevel.K));
        Until(320);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(_cluster.Ask(1, new GetCommand("default", neighbour, default))).Code);
        _cluster.Join(4);
        Until(360);
        for (var node = 1; node <= 3; node++) _cluster.Kill(node);
        Until(405);
        Assert.Equal("100 200 300 400", Runs);
    }

    private static ScheduleCommand Command(ScheduleAction action) => new("default", "s", action);

    private Reply Do(ScheduleAction action) => _cluster.Ask(_door, Command(action));

    private Reply Save(ScheduleTiming timing, int takesMs = 0) => _cluster.Ask(_door, Saving(timing, takesMs));

    private static ScheduleCommand Saving(ScheduleTiming timing, int takesMs) => Command(ScheduleAction.Create) with
    {
        Timing = timing,
        Definition = Loose.Canonical($"{{tasks:[{{id:a, after({takesMs}, " + "`${{ $RUN.scheduled_time }}`)}]}"),
    };

    private IReadOnlyList<WorkflowSummary> List(RunSearch search) => Assert.IsType<Listed>(
        _cluster.Ask(_door, new ListCommand("default", ListPlace.Start, 99, 0, "", "", BucketSet.All()) { Search = search })).Workflows;

    private void Until(int second) => _cluster.RunFor((int)(StartMs + (second * 1_000L) - _cluster.NowMs));

    private ToolOutcome? Note(int node, JsonObject arguments)
    {
        if (DateTimeOffset.TryParse($"{arguments["value"]}", CultureInfo.InvariantCulture, out var tick))
            _runs.Add(((tick.ToUnixTimeMilliseconds() - StartMs) / 1_000, (_cluster.NowMs - StartMs) / 1_000));
        return null;
    }
}
