namespace Swim.Node.Schedules;

/// <summary>
/// The local times that a cron expression matches, in any time zone. A local time is a number of seconds since 1970, as a wall clock would
/// count them.
/// </summary>
internal interface ICronPattern
{
    /// <summary>True if second, minute or hour has a star, a range or a step. It then runs in both passes of a repeated hour.</summary>
    bool IsInterval { get; }

    /// <summary>
    /// Its alternatives, which differ only in day and weekday. Each has six fields and an optional year, with every number written out and
    /// Sunday as 0. Alternatives that match no date in any year are left out.
    /// </summary>
    IEnumerable<string[]> Spelled { get; }

    /// <summary>Returns the first match at or after a local time, or null if there is none.</summary>
    long? FirstFrom(long local);
}
