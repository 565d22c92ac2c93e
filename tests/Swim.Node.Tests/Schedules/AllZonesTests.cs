using Swim.Core.Workflows;
using Swim.Node.Schedules;
using Xunit;

namespace Swim.Node.Tests.Schedules;

/// <summary>
/// Every zone at every change of its clocks, against a wall clock that is read minute by minute with the offsets of zdump. The years are so
/// long past that all current versions of tzdata agree about them. Times are seconds since 1970.
/// </summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class AllZonesTests
{
    private const long Minute = 60, Hour = 3_600;

    private static readonly Lazy<List<ZoneChanges>> Zones = new(static () => ZoneChanges.Read(2018, 2020));

    // Whether it is an interval, and which hours and minutes it names.
    private static readonly Dictionary<string, (bool IsInterval, Func<long, long, bool> Names)> Crons = new()
    {
        ["0 * * * *"] = (true, static (_, minute) => minute == 0),
        ["7 * * * *"] = (true, static (_, minute) => minute == 7),
        ["*/15 * * * *"] = (true, static (_, minute) => minute % 15 == 0),
        ["30 1-3 * * *"] = (true, static (hour, minute) => hour is >= 1 and <= 3 && minute == 30),
        ["0 0 * * *"] = (false, static (hour, minute) => hour == 0 && minute == 0),
        ["30 1 * * *"] = (false, static (hour, minute) => hour == 1 && minute == 30),
        ["0,45 23,0,1,2,3 * * *"] = (false, static (hour, minute) => hour is 23 or <= 3 && minute is 0 or 45),
    };

    public static TheoryData<string> Expressions => [.. Crons.Keys];

    [TzdataTheory]
    [MemberData(nameof(Expressions))]
    [Trait("Speed", "Long")]
    public void Around_each_change_the_ticks_are_those_of_a_wall_clock(string cron)
    {
        var changes = Zones.Value.SelectMany(static zone => zone.Changes.Select(at => (Zone: zone, At: at))).ToList();
        Assert.InRange(changes.Count, 500, 2_000);
        Assert.Empty(changes.Select(one => FaultOf(CronTimes.Of(cron, one.Zone.Zone)!, cron, one.Zone, one.At)).OfType<string>());
    }

    [TzdataFact]
    public void Each_name_is_known_in_any_letter_case_and_has_the_offsets_of_tzdata()
    {
        Assert.InRange(Zones.Value.Count, 400, 1_000);
        var midsummer = new DateTimeOffset(2019, 7, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();
        foreach (var zone in Zones.Value)
        {
            var ticks = CronTimes.Of("@daily", zone.Zone)!;
            foreach (var at in zone.Changes.SelectMany(static at => new[] { at - 1, at }).Append(midsummer))
                Assert.Equal((zone.Zone, zone.OffsetAt(at) / 60), (ticks.Zone, ticks.OffsetMinutesAt(at * 1_000)));

            // A zone that is newer than this program is read from the machine, whose files have one spelling.
            if (NodaTime.DateTimeZoneProviders.Tzdb.Ids.Contains(zone.Zone))
                Assert.Equal(zone.Zone, TimeZones.Find(zone.Zone.ToLowerInvariant())?.Name);
        }
    }

    [TzdataTheory]
    [InlineData("Europe/Dublin")]
    [InlineData("America/New_York")]
    [InlineData("Australia/Lord_Howe")]
    public void A_zone_that_is_read_from_the_machine_has_the_same_ticks(string name)
    {
        var (zone, rules) = (Zones.Value.Single(one => one.Zone == name), TimeZones.FindSystemZone(name)!);
        Assert.Equal(4, zone.Changes.Count());
        foreach (var cron in Crons.Keys)
            Assert.Empty(zone.Changes.Select(at => FaultOf(CronTimes.Of(cron, rules, out _)!, cron, zone, at)).OfType<string>());
    }

    // Asked from ticks, as a schedule that runs does, and from other times, as one does that has missed some.
    private static string? FaultOf(ScheduleTicks ticks, string cron, ZoneChanges zone, long change)
    {
        var (from, to) = (change - (4 * Hour), change + (4 * Hour));
        var right = WallClockTicks(cron, zone, from, to + (25 * Hour)).ToList();
        var others = Enumerable.Range(0, 16).Select(step => from + 1 + (step * 30 * Minute));
        foreach (var after in right.Where(tick => tick < to).Concat(others).Append(change - 1).Append(change))
        {
            var (expected, found) = (right.First(tick => tick > after) * 1_000, ticks.Next(after * 1_000));
            if (expected != found) return $"'{cron}' in {zone.Zone} after {after * 1_000}: {found}, not {expected}";
        }

        return null;
    }

    // A minute is a tick if the clock shows a named time, or has just jumped over one. Only an interval counts a time that it sees again.
    private static IEnumerable<long> WallClockTicks(string cron, ZoneChanges zone, long from, long to)
    {
        var (isInterval, names) = Crons[cron];
        var furthest = from + zone.OffsetAt(from);
        for (var now = from + Minute; now <= to; now += Minute)
        {
            var shown = now + zone.OffsetAt(now);
            var isTick = isInterval && names(shown / Hour % 24, shown / Minute % 60);
            while (furthest < shown)
            {
                furthest += Minute;
                isTick |= names(furthest / Hour % 24, furthest / Minute % 60);
            }

            if (isTick) yield return now;
        }
    }
}

internal sealed class TzdataFactAttribute : FactAttribute
{
    public override string? Skip => ZoneChanges.WhyMissing;
}

internal sealed class TzdataTheoryAttribute : TheoryAttribute
{
    public override string? Skip => ZoneChanges.WhyMissing;
}
