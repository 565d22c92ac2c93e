using Microsoft.Extensions.Logging;

namespace Swim.Client.Jobs;

/// <summary>What an application tells its operator about the schedules in its code.</summary>
internal static partial class ScheduleLog
{
    public const string OrphanAdvice = "Declare it with AddSchedule, or delete it with RemoveSchedule";

    [LoggerMessage(2020, LogLevel.Information, "Schedule {Schedule} is {Change} as the code declares")]
    public static partial void Changed(ILogger log, string schedule, string change);

    [LoggerMessage(EventId = 2021, Message = "Schedule {Schedule} is not as declared: {Reason}")]
    public static partial void Failed(ILogger log, LogLevel level, string schedule, string reason);

    [LoggerMessage(EventId = 2022, Message = "Schedule {Schedule} is changed once all instances agree: {Reason}")]
    public static partial void Waits(ILogger log, LogLevel level, string schedule, string reason);

    [LoggerMessage(2023, LogLevel.Warning, "Schedule {Schedule} still runs, but no instance has declared it for an hour. " + OrphanAdvice)]
    public static partial void Orphaned(ILogger log, string schedule);

    [LoggerMessage(2024, LogLevel.Debug, "The search for schedules that are no longer declared failed: {Reason}")]
    public static partial void NotSearched(ILogger log, string reason);
}
