namespace Swim.Client.Jobs;

/// <summary>Specifies whose rules a cron expression follows. Manual: docs/guide/schedules.md.</summary>
public enum CronDialect
{
    /// <summary>As in a crontab: Sunday is 0 or 7, and if both a day and a weekday are given, either may match.</summary>
    Default = 0,

    /// <summary>As in Hangfire: both the day and the weekday must match, and <c>Cron.Never()</c> is accepted.</summary>
    Hangfire = 1,

    /// <summary>As in Quartz.NET 4: the seconds come first, Sunday is 1, and an optional seventh field is the year.</summary>
    Quartz = 2,
}
