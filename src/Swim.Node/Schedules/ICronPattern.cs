namespace Swim.Node.Schedules;

/// <summary>
/// A parsed cron expression, which matches local times independently of any time zone. A local time is a wall-clock time, expressed as
/// seconds since 1970.
/// </summary>
internal interface ICronPattern
{
    /// <summary>
    /// True if the second, minute or hour has an asterisk, a range or a step. Such an expression also runs in the repeated hour when clocks
    /// go back.
    /// </summary>
    bool IsInterval { get; }

    /// <summary>
    /// The expression's alternatives, which differ only in day and weekday. Each has six fields and an optional year, with every number
    /// listed and Sunday as 0. Alternatives that can never match a date are omitted.
    /// </summary>
    IEnumerable<string[]> Expanded { get; }

    /// <summary>Returns the first match at or after a local time, or null if there is none.</summary>
    long? FirstMatchFrom(long localSeconds);
}
