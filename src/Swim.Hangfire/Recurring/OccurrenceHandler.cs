using System.Text.Json;
using Hangfire.Client;
using Hangfire.Common;
using Hangfire.States;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// Handles an occurrence of a recurring job's schedule. It creates the job through Hangfire, so that the application's client and state
/// filters run.
/// </summary>
internal sealed class OccurrenceHandler(SwimStorage storage, StartupGate startup, MigrationPlan plan)
{
    private const string RecurringJobIdParameter = "RecurringJobId";

    private static readonly TimeSpan LockTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Returns the ID of the recurring job that created the job with these parameters, or null.</summary>
    public static string? RecurringIdOf(Func<string, string?> parameterOf) =>
        parameterOf(RecurringJobIdParameter) is ['"', ..] json ? SerializationHelper.Deserialize<string>(json) : null;

    /// <summary>Returns the ID of the job, or null if there is none.</summary>
    public string? Run(JsonElement arguments, TaskContext task)
    {
        startup.WaitUntilStarted(task.CancellationToken);
        var run = storage.Cluster.Verify(task);
        var recurring = StoredJson.ReadArguments<RecurringPayload>(arguments);
        var occurrence = Occurrence.Of(recurring.Id, run) ?? throw SecureClient.UntrustedJobError();
        try
        {
            return Run(recurring, occurrence);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            Report(recurring, error);
            throw;
        }
    }

    /// <summary>Creates the job of an occurrence, and returns its ID unless a client filter has cancelled it.</summary>
    public static string? CreateJob(SwimStorage storage, SwimConnection connection, RecurringPayload recurring, Occurrence occurrence)
    {
        connection.NextId = occurrence.JobId;
        var state = new EnqueuedState(recurring.Queue) { Reason = "Triggered by recurring job scheduler" };
        var parameters = new Dictionary<string, object>
        {
            [RecurringJobIdParameter] = recurring.Id,
            ["Time"] = JobHelper.ToTimestamp(occurrence.Time),
        };
        var context = new CreateContext(storage, connection, storage.Allowed.Load(recurring.Call), state, parameters);
        return storage.Pipeline.Factory.Create(context)?.Id;
    }

    private string? Run(RecurringPayload recurring, Occurrence occurrence)
    {
        if (occurrence.Cause == OccurrenceCause.TriggerJob) return occurrence.JobId;
        if (occurrence.Cause == OccurrenceCause.Schedule && storage.Old.OwnsOccurrence(recurring.Id, occurrence.Time)) return null;

        // If an interrupted run has created the job, its filters must not set their flags again.
        var id = occurrence.JobId;
        if (Reachable.Find(() => storage.Jobs.Find(occurrence.JobId)) is null)
        {
            using var connection = new SwimConnection(storage);
            // Occurrences pile up while no process serves a queue, and the recurring job may have been changed or removed meanwhile.
            // A recurring job that has moved back to Hangfire still exists.
            if (storage.Recurring.Store.Find(recurring.Id) is not { } current)
                return plan.LeavesHangfireInCharge ? CreateJob(storage, connection, recurring, occurrence) : null;
            if (occurrence.IsSkipped(recurring, current, DateTime.UtcNow)) return null;
            id = CreateUnderLock(connection, current.Payload, occurrence);
        }

        storage.Recurring.Errors.Clear(recurring.Id);
        return id;
    }

    // The filters of each occurrence and trigger must see the fields that the previous one has set.
    private string? CreateUnderLock(SwimConnection connection, RecurringPayload recurring, Occurrence occurrence)
    {
        using var _ = connection.LockOccurrence(recurring.Id, LockTimeout);
        if (CreateJob(storage, connection, recurring, occurrence) is { } id) return id;
        var wasReset = storage.Recurring.Fields.ResetAbandoned(recurring.Id, occurrence.JobId, storage.Jobs);
        return wasReset ? CreateJob(storage, connection, recurring, occurrence) : null;
    }

    private void Report(RecurringPayload recurring, Exception error)
    {
        try
        {
            storage.Recurring.Errors.Save(recurring, error);
        }
        catch (SwimException)
        {
            // The run must fail with its own error. Its retry reports that again.
        }
    }
}
