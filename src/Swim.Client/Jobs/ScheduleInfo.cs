using System.Globalization;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>Represents a snapshot of a recurring job.</summary>
/// <param name="Name">The schedule name.</param>
/// <param name="JobName">The name of the handler or flow that it runs.</param>
/// <param name="Cron">The cron expression, including its dialect prefix if it has one.</param>
/// <param name="Zone">The time zone of the cron expression.</param>
public sealed record ScheduleInfo(string Name, string JobName, string Cron, string Zone)
{
    /// <summary>Gets the cron expression in English.</summary>
    public string Description { get; init; } = "";

    /// <summary>Gets a value indicating whether the schedule is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Gets the next occurrence, or <see langword="null"/> if the schedule is paused or has none.</summary>
    public DateTimeOffset? NextRunAt { get; init; }

    /// <summary>Gets the ID of the newest run, scheduled or manual, or <see langword="null"/> if there is none.</summary>
    public string? LastRunId { get; init; }

    /// <summary>Gets the time of that run.</summary>
    public DateTimeOffset? LastRunAt { get; init; }

    /// <summary>Gets the reason why a due occurrence is still waiting, or <see langword="null"/>.</summary>
    public string? Problem { get; init; }

    internal static ScheduleInfo Of(Schedule schedule) => new(schedule.Name, schedule.WorkflowName, schedule.Cron, schedule.TimeZone)
    {
        Description = schedule.Description,
        IsPaused = schedule.Paused,
        NextRunAt = schedule.NextTicks is [var next, ..] ? DateTimeOffset.Parse(next, CultureInfo.InvariantCulture) : null,
        LastRunId = NullIfEmpty(schedule.LastRunId),
        LastRunAt = schedule.LastRunUnixMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(schedule.LastRunUnixMs) : null,
        Problem = NullIfEmpty(schedule.Problem),
    };

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}
