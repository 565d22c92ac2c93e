using NodaTime;
using Swim.Node.Schedules;

namespace Swim.Node.Tests.Schedules;

/// <summary>Compares the occurrences of an expression with those of another library, mostly around daylight saving changes.</summary>
internal static class DialectComparison
{
    private const int Occurrences = 8;

    // Clocks change at 02:00, at midnight, by half an hour, and never.
    private static readonly string[] Zones =
        ["Europe/Berlin", "America/New_York", "America/Havana", "America/Sao_Paulo", "Australia/Lord_Howe", "Asia/Kathmandu", "UTC"];

    // All current versions of the time zone database agree about these years. Later occurrences are compared only in UTC.
    private static readonly Interval Starts = new(Instant.FromUtc(2017, 1, 1, 0, 0), Instant.FromUtc(2021, 1, 1, 0, 0));
    private static readonly long KnownUntilMs = Instant.FromUtc(2024, 1, 1, 0, 0).ToUnixTimeMilliseconds();

    // Quartz.NET searches only a hundred years ahead.
    private static readonly long SearchedUntilMs = Instant.FromUtc(2099, 1, 1, 0, 0).ToUnixTimeMilliseconds();

    private delegate DateTimeOffset? NextOccurrence(DateTimeOffset after, TimeZoneInfo zone);

    /// <summary>Generates an expression and returns the first difference, or null.</summary>
    public static string? FindDifference(string dialect, Random random)
    {
        var generator = new CronGenerator(random);
        var expression = dialect == "quartz" ? generator.ForQuartz() : generator.ForHangfire();
        return FindDifference($"{dialect}: {expression}", dialect == "quartz" ? InQuartz(expression) : InHangfire(expression), random);
    }

    // Hangfire leaves both the expression and the time zone to Cronos.
    private static NextOccurrence InHangfire(string expression)
    {
        var format = expression.Split(' ').Length == 6 ? Cronos.CronFormat.IncludeSeconds : Cronos.CronFormat.Standard;
        var parsed = Cronos.CronExpression.Parse(expression, format);
        return (after, zone) => parsed.GetNextOccurrence(after.UtcDateTime, zone);
    }

    // Quartz.NET fires a fixed time only in the first pass of a repeated hour, unless its search starts in the second pass.
    // Our occurrences must not depend on when a node looks for them, so that exception is left out.
    private static NextOccurrence InQuartz(string expression)
    {
        var parsed = new Quartz.CronExpression(expression);
        var isFixedTime = !string.Concat(parsed.CronExpressionString.Split(' ').Take(3)).AsSpan().ContainsAny("*-/");
        return Next;

        DateTimeOffset? Next(DateTimeOffset after, TimeZoneInfo zone)
        {
            if (parsed.WithTimeZone(zone).GetNextValidTimeAfter(after) is not { } next) return null;
            var isSecondPass = zone.IsAmbiguousTime(next) && zone.GetUtcOffset(next) == zone.GetAmbiguousTimeOffsets(next).Min();
            return isFixedTime && isSecondPass && next - after <= TimeSpan.FromHours(1) ? Next(next, zone) : next;
        }
    }

    private static string? FindDifference(string cron, NextOccurrence theirs, Random random)
    {
        foreach (var name in Zones)
        {
            var zone = TimeZones.Find(name)!;
            if (CronTimes.Of(cron, zone, out var fault) is not { } ours) return $"'{cron}' is rejected: {fault}";
            var (afterMs, untilMs) = (StartIn(zone, random), name == "UTC" ? SearchedUntilMs : KnownUntilMs);
            for (var count = 0; count < Occurrences && afterMs < untilMs; count++)
            {
                var next = theirs(DateTimeOffset.FromUnixTimeMilliseconds(afterMs), TimeZoneInfo.FindSystemTimeZoneById(name));
                var expected = Math.Min(next?.ToUnixTimeMilliseconds() ?? untilMs, untilMs);
                var actual = Math.Min(ours.Next(afterMs) ?? untilMs, untilMs);
                if (actual != expected) return $"'{cron}' in {name} after {Text(afterMs)}: {Text(actual)} instead of {Text(expected)}";
                afterMs = actual;
            }

            string Text(long unixMs) => CronTimes.Format(unixMs, zone);
        }

        return CronDescriber.Describe(cron).Length > 0 ? null : $"'{cron}' has no description";
    }

    private static long StartIn(NamedZone zone, Random random)
    {
        var changes = zone.Rules.GetZoneIntervals(Starts).Skip(1).ToList();
        if (changes.Count == 0) return random.NextInt64(Starts.Start.ToUnixTimeMilliseconds(), Starts.End.ToUnixTimeMilliseconds());
        int[] secondsBefore = [random.Next(3), random.Next(-3_600, 7_200), random.Next(200_000)];
        return (changes[random.Next(changes.Count)].Start.ToUnixTimeSeconds() - secondsBefore[random.Next(3)]) * 1_000;
    }
}
