using System.Globalization;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Schedules;

/// <summary>Formats schedules as text.</summary>
internal static class ScheduleText
{
    public static void Write(TextWriter writer, Schedule schedule)
    {
        foreach (var line in LinesOf(schedule)) writer.WriteLine(Printable.Line(line));
    }

    public static void WriteWarnings(TextWriter error, Schedule schedule)
    {
        foreach (var warning in schedule.Warnings) error.WriteLine(Printable.Line($"swim: warning: {warning}"));
    }

    public static void WriteRemovedHeaders(TextWriter error, IEnumerable<string> names)
    {
        foreach (var name in names)
            error.WriteLine(Printable.Line($"swim: warning: The header '{name}' was removed. To keep it, save again with --header."));
    }

    /// <summary>Writes the table. Scripts read redirected output by column, so only a terminal also gets the last runs.</summary>
    public static void WriteList(TextWriter writer, ListSchedulesResponse list, bool isOnScreen)
    {
        var table = new TextTable(["NAME", "CRON", "ZONE", "NEXT", "WORKFLOW", .. OnScreen("LAST RUN"), ""]);
        foreach (var one in list.Schedules.OrderBy(static one => one.Name, StringComparer.Ordinal))
        {
            var next = one.Paused ? "paused" : one.NextTicks.FirstOrDefault("-");
            var lastRun = one.LastRunUnixMs == 0 ? "-" : Moment.Text(one.LastRunUnixMs);
            table.Add([one.Name, one.Cron, one.TimeZone, next, one.WorkflowName, .. OnScreen(lastRun), one.Problem]);
        }

        table.WriteTo(writer);

        string[] OnScreen(string cell) => isOnScreen ? [cell] : [];
    }

    private static IEnumerable<string> LinesOf(Schedule one)
    {
        yield return $"schedule {one.Name}: {one.WorkflowName} at '{one.Cron}' in {one.TimeZone}{(one.Paused ? ", paused" : "")}";
        if (one.Description.Length > 0) yield return $"runs {one.Description}";
        yield return $"overlap {one.Overlap}, catch-up {one.CatchUp}{Time(" within", one.CatchUpWindowMs)}{Time(", jitter", one.JitterMs)}";
        if (one.SavedBy.Length > 0) yield return $"saved by {one.SavedBy}";
        if (one.LastTickUnixMs > 0) yield return $"last tick {Moment.Text(one.LastTickUnixMs)}; {one.Skipped} skipped so far";
        else if (one.Skipped > 0) yield return $"{one.Skipped} skipped so far";
        if (one.LastRunId.Length > 0) yield return $"last run {one.LastRunId}";
        else if (one.LastWorkflowId.Length > 0) yield return $"last run {one.LastWorkflowId}";
        if (one.LastRunUnixMs > 0) yield return $"last submitted {Moment.Text(one.LastRunUnixMs)}";
        if (one.BackfillLeft > 0) yield return $"backfill: {one.BackfillLeft} ticks left";
        if (one.Problem.Length > 0) yield return one.Problem;
        foreach (var tick in one.NextTicks) yield return $"next {tick}{WeekdayOf(tick)}";
    }

    // The weekday is that of the schedule's time zone, because the occurrence has that zone's offset.
    private static string WeekdayOf(string tick) =>
        DateTimeOffset.TryParse(tick, CultureInfo.InvariantCulture, out var time) ? $" {time.DayOfWeek}" : "";

    private static string Time(string what, long ms) => ms == 0 ? "" : $"{what} {Elapsed.Text(ms)}";
}
