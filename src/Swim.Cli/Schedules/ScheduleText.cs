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
        foreach (var schedule in list.Schedules.OrderBy(static schedule => schedule.Name, StringComparer.Ordinal))
        {
            var next = schedule.Paused ? "paused" : schedule.NextTicks.FirstOrDefault("-");
            var lastRun = schedule.LastRunUnixMs == 0 ? "-" : UtcTimestamp.Text(schedule.LastRunUnixMs);
            table.Add([schedule.Name, schedule.Cron, schedule.TimeZone, next, schedule.WorkflowName, .. OnScreen(lastRun),
                schedule.Problem]);
        }

        table.WriteTo(writer);

        string[] OnScreen(string cell) => isOnScreen ? [cell] : [];
    }

    private static IEnumerable<string> LinesOf(Schedule schedule)
    {
        yield return $"schedule {schedule.Name}: {schedule.WorkflowName} at '{schedule.Cron}' in {schedule.TimeZone}{(schedule.Paused ? ", paused" : "")}";
        if (schedule.Undeclared) yield return "its application no longer declares it";
        if (schedule.Description.Length > 0) yield return $"runs {schedule.Description}";
        yield return $"overlap {schedule.Overlap}, catch-up {schedule.CatchUp}{FormatDuration(" within", schedule.CatchUpWindowMs)}{FormatDuration(", jitter", schedule.JitterMs)}";
        if (schedule.SavedBy.Length > 0) yield return $"saved by {schedule.SavedBy}";
        if (schedule.LastTickUnixMs > 0)
            yield return $"last tick {UtcTimestamp.Text(schedule.LastTickUnixMs)}; {schedule.Skipped} skipped so far";
        else if (schedule.Skipped > 0) yield return $"{schedule.Skipped} skipped so far";
        if (schedule.LastRunId.Length > 0) yield return $"last run {schedule.LastRunId}";
        if (schedule.LastRunUnixMs > 0) yield return $"last submitted {UtcTimestamp.Text(schedule.LastRunUnixMs)}";
        if (schedule.BackfillLeft > 0) yield return $"backfill: {schedule.BackfillLeft} ticks left";
        if (schedule.Problem.Length > 0) yield return schedule.Problem;
        foreach (var occurrence in schedule.NextTicks) yield return $"next {occurrence}{WeekdayOf(occurrence)}";
    }

    // The weekday is that of the schedule's time zone, because the occurrence has that zone's offset.
    private static string WeekdayOf(string occurrence) =>
        DateTimeOffset.TryParse(occurrence, CultureInfo.InvariantCulture, out var time) ? $" {time.DayOfWeek}" : "";

    private static string FormatDuration(string label, long ms) => ms == 0 ? "" : $"{label} {Elapsed.Text(ms)}";
}
