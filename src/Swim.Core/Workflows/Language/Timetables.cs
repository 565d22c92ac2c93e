namespace Swim.Core.Workflows;

/// <summary>Returns a schedule's first occurrence after the given time, in Unix milliseconds, or null if there is none.</summary>
internal delegate long? Timetable(long afterMs);

/// <summary>
/// Computes the occurrences (ticks) of schedules with a fixed period, and the idempotency keys of scheduled runs. The core has no time zone
/// data, so its host evaluates cron expressions.
/// </summary>
internal static class Timetables
{
    /// <summary>The prefix of a schedule with a fixed period.</summary>
    public const string EveryWord = "@every";

    private const string KeyPrefix = "schedule/";

    /// <summary>
    /// Parses the period of an expression such as <c>@every 90s</c>. Returns null for any other text, or if the period isn't a whole number
    /// of seconds.
    /// </summary>
    public static TimeSpan? PeriodOf(string text) => text.StartsWith(EveryWord, StringComparison.OrdinalIgnoreCase)
        && (long?)WaitTerms.ParseDuration(text[EveryWord.Length..])?.TotalMilliseconds is > 0 and long ms && ms % 1_000 == 0
            ? TimeSpan.FromMilliseconds(ms)
            : null;

    /// <summary>
    /// Returns the timetable of an <c>@every</c> expression, whose occurrences are counted from 1970. Returns null for any other text.
    /// </summary>
    public static Timetable? Every(string text) =>
        (long?)PeriodOf(text)?.TotalMilliseconds is { } ms ? afterMs => ((afterMs / ms) + 1) * ms : null;

    /// <summary>Enumerates all occurrences after the given time.</summary>
    public static IEnumerable<long> After(this Timetable next, long afterMs) => new ScheduleTicks(next).After(afterMs);

    /// <summary>Returns the idempotency key of a scheduled run. It is the same on every node, so an occurrence has only one run.</summary>
    internal static string RunKeyOf(string schedule, string occurrence) => $"{KeyPrefix}{schedule}/{occurrence}";

    /// <summary>Returns true if the key belongs to a scheduled run, including a run that was triggered manually.</summary>
    internal static bool IsRunKey(string key) => key.StartsWith(KeyPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Returns the occurrence time in the key of a scheduled run. Returns null for a manually triggered run, and for any other key.
    /// </summary>
    internal static long? OccurrenceOf(string key) => IsRunKey(key) ? Rfc3339Text.Parse(key.Split('/')[^1]) : null;
}
