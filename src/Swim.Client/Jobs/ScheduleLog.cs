using Microsoft.Extensions.Logging;

namespace Swim.Client.Jobs;

/// <summary>Defines the log messages about the schedules that an application declares or sets in code.</summary>
internal static partial class ScheduleLog
{
    public const string Category = "Swim.Schedules";

    /// <summary>
    /// A <see href="docs/guide/schedules.md">schedule</see> was created, replaced, resumed or deleted to match your code.
    /// </summary>
    [LoggerMessage(2020, LogLevel.Information, "Schedule {Schedule} is {Change} as the code declares")]
    public static partial void Changed(ILogger log, string schedule, string change);

    /// <summary>A schedule that your code declares couldn't be saved, because the cluster is unavailable. Swim retries.</summary>
    [LoggerMessage(2021, LogLevel.Warning, "Schedule {Schedule} is not as declared yet, and will be retried: {Reason}")]
    public static partial void Delayed(ILogger log, string schedule, string reason);

    /// <summary>The cluster rejected a schedule that your code declares, for example because another application has its name.</summary>
    [LoggerMessage(2361, LogLevel.Error, "Schedule {Schedule} is not as declared: {Reason}")]
    public static partial void Rejected(ILogger log, string schedule, string reason);

    // Level: Information; Warning after an hour
    /// <summary>A change to a schedule is waiting for all instances to agree.</summary>
    [LoggerMessage(EventId = 2022, Message = "Schedule {Schedule} is changed once all instances agree: {Reason}")]
    public static partial void Waits(ILogger log, LogLevel level, string schedule, string reason);

    /// <summary>
    /// A schedule was paused because no running instance of its application declares it. Resume it with <c>AddSchedule</c>, or delete it
    /// with <c>RemoveSchedule</c>.
    /// </summary>
    [LoggerMessage(2175, LogLevel.Information, "Schedule {Schedule} is paused, because no running instance of its application declares it")]
    public static partial void PausedAsUndeclared(ILogger log, string schedule);

    /// <summary>The check for schedules that are no longer declared couldn't run.</summary>
    [LoggerMessage(2024, LogLevel.Debug, "The search for schedules that are no longer declared failed: {Reason}")]
    public static partial void NotSearched(ILogger log, string reason);

    /// <summary>A schedule has skipped or delayed its occurrences for over an hour without starting a run.</summary>
    [LoggerMessage(2025, LogLevel.Warning, "Schedule {Schedule} has started no run for its ticks for over an hour. {Reason}")]
    public static partial void Stalled(ILogger log, string schedule, string reason);

    /// <summary>A schedule's latest run couldn't be read.</summary>
    [LoggerMessage(2027, LogLevel.Debug, "The last run of schedule {Schedule} could not be read: {Reason}")]
    public static partial void NotWatched(ILogger log, string schedule, string reason);

    /// <summary>
    /// A <see href="docs/reference/cron.md">cron expression</see> in the Hangfire or Quartz dialect has no future occurrence, for example
    /// because its year has passed. The schedule runs only when you trigger it.
    /// </summary>
    [LoggerMessage(2360, LogLevel.Warning, "Schedule {Schedule} runs only when it is triggered, because '{Cron}' has no future occurrence")]
    public static partial void NoOccurrence(ILogger log, string schedule, string cron);

    /// <summary>
    /// Schedule changes will be <see href="docs/guide/schedules.md#set-recurring-jobs-before-startup">saved at startup</see>, because no
    /// node is available yet.
    /// </summary>
    [LoggerMessage(2162, LogLevel.Information,
        "No node is available yet, so the change to schedule {Schedule} and any later schedule changes will be saved once one is")]
    public static partial void HeldForStartup(ILogger log, string schedule);

    /// <summary>Schedule changes from before startup aren't saved yet. Swim retries them in the background.</summary>
    [LoggerMessage(2163, LogLevel.Warning,
        "{Count} schedule changes from before startup aren't saved yet, and will be retried in the background. {Reason}")]
    public static partial void SavingDelayed(ILogger log, int count, string reason);

    /// <summary>A schedule change from before startup was rejected, or the application stopped before it was saved.</summary>
    [LoggerMessage(2164, LogLevel.Error, "Schedule {Schedule} was set or removed before startup, but the change wasn't saved. {Reason}")]
    public static partial void NotSaved(ILogger log, string schedule, string reason);
}
