using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>What a run knows of its tick in the zone of its schedule. The clock starts on 14 November 2023 at 22:13:20 UTC.</summary>
public sealed class LocalTimeTests
{
    private const string Echo =
        "echo(`${{ has($RUN.time_zone) ? [$RUN.local_date, $RUN.local_time, $RUN.time_zone].join(' ') : 'none' }}`)";
    private const string Tick = "2023-11-14T22:13:30Z";
    private const string InNepal = "2023-11-15 2023-11-15T03:58:30+05:45 Asia/Kathmandu";

    private readonly List<string> _seen = [];

    [Theory]
    [InlineData("Asia/Kathmandu", InNepal)]
    [InlineData("Nepal Standard Time", InNepal)]
    [InlineData("America/St_Johns", "2023-11-14 2023-11-14T18:43:30-03:30 America/St_Johns")]
    public void A_run_and_its_children_know_the_tick_in_that_zone(string zone, string seen)
    {
        var cluster = Start();
        cluster.Ask(1, Saving(zone, $"{{id:a, {Echo}}}, {{id:b, run:{{tasks:[{{id:c, foreach:[1], {Echo}}}]}}}}"));
        cluster.RunFor(12_000);
        Assert.Equal([seen, seen], _seen);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Neither_a_change_of_the_schedule_nor_another_planner_alters_it(int lost)
    {
        var cluster = Start();
        cluster.Ask(1, Saving("Asia/Kathmandu", $"{{id:w, wait_for:{{delay:4s}}}}, {{id:a, depends_on:[w], {Echo}}}"));
        cluster.RunFor(11_000);
        cluster.Ask(1, Saving("America/St_Johns", "{id:a, echo(1)}"));
        cluster.Kill(lost);
        cluster.RunFor(6_000);
        Assert.Equal([InNepal], _seen);
    }

    [Fact]
    public void A_triggered_run_has_the_zone_of_its_schedule_and_any_other_workflow_has_UTC()
    {
        var cluster = Start();
        var saving = Saving("Asia/Kathmandu", $"{{id:a, {Echo}}}");
        cluster.Ask(1, saving);
        cluster.Ask(1, new ScheduleCommand("default", "s", ScheduleAction.Trigger));
        cluster.RunFor(1_000);
        cluster.Ask(1, new SubmitCommand(new WorkflowId(1, 1), "default", "", saving.Definition, default, AckLevel.K));
        cluster.RunFor(1_000);
        Assert.Collection(
            _seen,
            static one => Assert.Matches(@"^2023-11-15 2023-11-15T03:58:2[0-9.]+\+05:45 Asia/Kathmandu$", one),
            static one => Assert.Matches(@"^2023-11-14 2023-11-14T22:13:2[0-9.]+\+00:00 UTC$", one));
    }

    [Fact]
    public void The_time_zone_is_not_part_of_the_ID_of_a_run()
    {
        var cluster = Start();
        var saving = Saving("Asia/Kathmandu", $"{{id:a, {Echo}}}");
        cluster.Ask(1, saving);
        cluster.RunFor(12_000);
        var shown = Assert.IsType<ScheduleShown>(cluster.Ask(1, new ScheduleCommand("default", "s", ScheduleAction.Get)));
        Assert.Equal(WorkflowId.FromKey("default", $"schedule/s/{Tick}", saving.Definition.Span, []), shown.View!.Progress.Run);
        Assert.Equal([InNepal], _seen);
    }

    [Fact]
    public void Another_name_of_the_stored_zone_is_the_same_schedule()
    {
        var cluster = Start();
        Reply Create(string zone) => cluster.Ask(1, Saving(zone, "{id:a, echo(1)}") with { Action = ScheduleAction.Create });
        Create("Nepal Standard Time");
        Assert.IsType<ScheduleShown>(Create("Asia/Kathmandu"));
        Assert.Equal("SCHEDULE_EXISTS", Assert.IsType<Refused>(Create("America/St_Johns")).Code);
    }

    private static ScheduleCommand Saving(string zone, string tasks) => new("default", "s", ScheduleAction.Replace)
    {
        Timing = new("@every 10s", zone),
        Definition = Loose.Canonical($"{{tasks:[{tasks}]}}"),
    };

    private static ScheduleTicks TicksOf(string cron, string zone) => zone == "America/St_Johns"
        ? new(Timetables.Every(cron)!) { Zone = zone, OffsetMinutesAt = static _ => -210 }
        : new(Timetables.Every(cron)!) { Zone = "Asia/Kathmandu", OffsetMinutesAt = static _ => 345 };

    private static ReplicaSettings WithZones(int node, ReplicaSettings usual) => usual with { TicksOf = TicksOf };

    private KernelCluster Start() => new(3, adjust: WithZones)
    {
        Tool = (_, arguments) =>
        {
            _seen.Add($"{arguments["value"]}");
            return null;
        },
    };
}
