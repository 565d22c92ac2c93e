using System.Globalization;
using Hangfire;
using Swim.Hangfire.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Recurring;

/// <summary>One run of a recurring job's schedule. The job's ID follows from the run, so repeating the run creates no second job.</summary>
/// <param name="JobId">The ID of the job.</param>
/// <param name="Time">When the job was due, in UTC.</param>
/// <param name="Cause">What started the run.</param>
internal sealed record Occurrence(string JobId, DateTime Time, OccurrenceCause Cause)
{
    private const string ManualPrefix = "by-hand-", CreatedPrefix = "job-";

    private static readonly TimeSpan IgnorableAfter = TimeSpan.FromMinutes(1);

    // Without this margin, a worker that is always one occurrence behind would skip them all.
    private static readonly TimeSpan SupersededAfter = TimeSpan.FromSeconds(5);

    /// <summary>Returns true if an occurrence is so late that <see cref="MisfireHandlingMode.Ignorable"/> skips it.</summary>
    public static bool IsMisfire(DateTime due, DateTime now) => now - due > IgnorableAfter;

    public static string RequestIdOf(string jobId) => CreatedPrefix + jobId;

    /// <summary>Returns the scheduled occurrence at that time. The import derives the same job ID for an overdue occurrence.</summary>
    public static Occurrence At(string recurringId, DateTime time) =>
        new(JobIds.Derive($"{recurringId}\n{new DateTimeOffset(time).ToUnixTimeSeconds()}"), time, OccurrenceCause.Schedule);

    /// <summary>Reads the key of a run, which ends with its time or the ID of its trigger. Returns null for another workflow.</summary>
    public static Occurrence? Of(string recurringId, Workflow run)
    {
        var prefix = $"schedule/{ScheduleStore.NameOf(recurringId)}/";
        if (!run.Key.StartsWith(prefix, StringComparison.Ordinal)) return null;
        var (suffix, created) = (run.Key[prefix.Length..], StoredJob.TimeOf(run.CreatedUnixMs));
        if (suffix.StartsWith(ManualPrefix + CreatedPrefix, StringComparison.Ordinal))
            return new(suffix[(ManualPrefix + CreatedPrefix).Length..], created, OccurrenceCause.TriggerJob);
        return DateTimeOffset.TryParse(suffix, CultureInfo.InvariantCulture, out var time)
            ? At(recurringId, time.UtcDateTime)
            : new(JobIds.Derive(run.Key), created, OccurrenceCause.SwimTrigger);
    }

    /// <summary>Decides whether an occurrence that had to wait, for a worker or for a retry, is no longer wanted.</summary>
    /// <param name="original">The recurring job when the occurrence was due.</param>
    /// <param name="current">The recurring job now.</param>
    /// <param name="now">The current time, in UTC.</param>
    public bool IsSkipped(RecurringPayload original, RecurringEntry current, DateTime now)
    {
        if (Cause != OccurrenceCause.Schedule) return false;
        if (original.SavedCron != current.Payload.SavedCron || original.TimeZoneId != current.Payload.TimeZoneId) return true;
        var isSuperseded = current.LastJobId is { } latest && latest != JobId && current.LastExecution > Time;
        return current.Payload.Misfire switch
        {
            MisfireHandlingMode.Ignorable => IsMisfire(Time, now) || (isSuperseded && now - Time > SupersededAfter),
            MisfireHandlingMode.Relaxed => isSuperseded && now - Time > SupersededAfter,
            _ => false,
        };
    }
}

internal enum OccurrenceCause
{
    Schedule,

    /// <summary>A trigger through Swim's dashboard or API.</summary>
    SwimTrigger,

    /// <summary>Hangfire's <c>TriggerJob</c>, which has already created the job. The run only records it.</summary>
    TriggerJob,
}
