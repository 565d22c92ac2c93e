using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>No stored schedule, and no fault of the host's timetable, holds a call of the core.</content>
public sealed partial class ScheduleTests
{
    private const int AsksInInstantMax = 5_000;

    private (long AtMs, int Count) _asks;

    [Theory]
    [InlineData(CatchUpPolicy.Latest, 0, "100 110")]
    [InlineData(CatchUpPolicy.Latest, 10_000, "100 110")]
    [InlineData(CatchUpPolicy.All, 0, "10 20 40 50 60 70 80 90 100 110")]
    [InlineData(CatchUpPolicy.None, 10_000, "80 90 100 110")]
    internal void A_timetable_that_stands_still_or_goes_back_holds_no_node(CatchUpPolicy policy, int backMs, string ticks)
    {
        var sound = new ScheduleTicks(Timetables.Every(EveryTen.Cron)!);
        UseHost(afterMs => afterMs - StartMs is >= 20_000 and < 30_000 ? StartMs + 20_000 - backMs : sound.Next(afterMs));
        Save(EveryTen with { Overlap = OverlapPolicy.Allow, CatchUp = policy });
        OutageUntil(102);
        Until(115);
        Assert.Equal(ticks, string.Join(' ', Ticks.Distinct().Order()));
    }

    // The longest jitter of the API is an hour; a stored one may be longer. The grace period is a day. Ages are seconds.
    [Theory]
    [InlineData(CatchUpPolicy.Latest, 3_600, 3_000, 3_600)]
    [InlineData(CatchUpPolicy.All, 3_600, 86_400, 90_000)]
    [InlineData(CatchUpPolicy.None, 3_600, 3_630, 3_630)]
    [InlineData(CatchUpPolicy.Latest, 100_000_000, 86_399, 100_086_400)]
    [InlineData(CatchUpPolicy.All, 100_000_000, 86_399, 100_086_400)]
    internal void The_next_of_a_tick_each_second_is_found_in_few_steps_after_years(CatchUpPolicy policy, long jitter, long least, long most)
    {
        const long NowMs = StartMs + 200_000_000_000;
        var asks = 0;
        var everySecond = new ScheduleTicks(afterMs =>
        {
            asks++;
            return afterMs + 1;
        });
        var settings = new ReplicaSettings(new NodeId(1), 7) { TicksOf = (_, _) => everySecond };
        var state = new Replication.LoneReplica(settings, new Prng(1)) { Now = new Now(0, StartMs), Outbox = new Outbox() };
        state.Store.UseWriter(1);
        var saving = Saving(new("@every 1s", JitterMs: jitter * 1_000, CatchUp: policy), 0);
        Assert.Null(new ScheduleEditor(state.Call, state.Store, state.Writes, saving).Apply());
        state.Now = new Now(0, NowMs);
        var due = ScheduleState.Of(state.Call, state.Store, saving.Id)!.Next()!.Value;
        Assert.InRange((NowMs - due.OccurrenceMs) / 1_000, least, most);
        Assert.InRange(asks, 1, 1_100);
    }

    // A loop without an end would hang the test, so the host counts how often it is asked while no time passes.
    private void UseHost(Func<long, long?> next)
    {
        var ticks = new ScheduleTicks(afterMs =>
        {
            _asks = (_cluster.NowMs, _asks.AtMs == _cluster.NowMs ? _asks.Count + 1 : 1);
            Assert.InRange(_asks.Count, 1, AsksInInstantMax);
            return next(afterMs);
        });
        _cluster = new KernelCluster(3, adjust: (_, usual) => usual with { TicksOf = (_, _) => ticks }) { Tool = Note };
    }
}
