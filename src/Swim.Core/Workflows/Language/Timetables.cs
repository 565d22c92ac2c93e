using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>The first tick after a time, in milliseconds since 1970; null where none follows.</summary>
public delegate long? Timetable(long afterMs);

/// <summary>The ticks of schedules, as far as the core knows them. Cron and time zones come from its host.</summary>
public static class Timetables
{
    /// <summary>What a fixed period begins with.</summary>
    public const string EveryWord = "@every";

    private const string KeyPrefix = "schedule/";

    /// <summary>Reads the period of <c>@every 90s</c>, which has whole seconds. Null for anything else.</summary>
    public static TimeSpan? PeriodOf(string text) => text.StartsWith(EveryWord, StringComparison.OrdinalIgnoreCase)
        && (long?)WaitTerms.LengthOf(text[EveryWord.Length..])?.TotalMilliseconds is > 0 and long ms && ms % 1_000 == 0
            ? TimeSpan.FromMilliseconds(ms)
            : null;

    /// <summary>The ticks of such a period, counted from 1970. Null for anything else.</summary>
    public static Timetable? Every(string text) =>
        (long?)PeriodOf(text)?.TotalMilliseconds is { } ms ? afterMs => ((afterMs / ms) + 1) * ms : null;

    /// <summary>All ticks after a time.</summary>
    public static IEnumerable<long> After(this Timetable next, long afterMs) => new ScheduleTicks(next).After(afterMs);

    /// <summary>The idempotency key of a run: the same whoever submits it.</summary>
    internal static string KeyOf(string schedule, string tick) => $"{KeyPrefix}{schedule}/{tick}";

    /// <summary>True for such a key, also for that of a run that was triggered by hand.</summary>
    internal static bool IsKey(string key) => key.StartsWith(KeyPrefix, StringComparison.Ordinal);

    /// <summary>The tick in such a key; null for another key.</summary>
    internal static long? TickOf(string key) => IsKey(key) ? MomentText.Read(key.Split('/')[^1]) : null;
}
