using Hangfire;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Recurring;

/// <summary>The input of the schedule that represents a recurring job.</summary>
/// <param name="Id">The recurring job's ID, which can be any string.</param>
/// <param name="Call">The method and its arguments.</param>
/// <param name="TimeZoneId">The time zone as the application named it. The schedule has its IANA name.</param>
/// <param name="Queue">The queue in the recurring job's options, if any.</param>
/// <param name="Misfire">Which missed occurrences run.</param>
internal sealed record RecurringPayload(string Id, MethodCall Call, string TimeZoneId, string? Queue, MisfireHandlingMode Misfire)
{
    public DateTime CreatedAt { get; init; }

    /// <summary>The cron expression with which this input was saved. A run uses it to notice that its schedule has changed.</summary>
    public string? SavedCron { get; init; }

    /// <summary>When an imported recurring job last ran on Hangfire.</summary>
    public DateTime? LastExecution { get; init; }

    /// <summary>The job that it created then.</summary>
    public string? LastJobId { get; init; }
}

/// <summary>A recurring job, with the times that its schedule reports.</summary>
internal sealed record RecurringEntry(RecurringPayload Payload, string Cron)
{
    public DateTime? NextExecution { get; init; }

    public DateTime? LastExecution { get; init; }

    public string? LastJobId { get; init; }

    /// <summary>Why the recurring job can't create its jobs, or null.</summary>
    public string? Error { get; init; }
}
