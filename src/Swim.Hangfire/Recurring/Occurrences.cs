using System.Text.Json;
using Hangfire.Client;
using Hangfire.Common;
using Hangfire.States;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>Creates the job of an occurrence through Hangfire, so that the application's client and state filters run.</summary>
internal sealed class Occurrences(SwimStorage storage, StorageSwitch startup)
{
    /// <summary>Returns the ID of the job, or null if there is none.</summary>
    public string? Run(JsonElement arguments, TaskContext task)
    {
        startup.WaitUntilStarted(task.CancellationToken);
        var run = storage.Cluster.Verify(task);
        var recurring = StoredJson.ReadArguments<RecurringPayload>(arguments);
        var occurrence = Occurrence.Of(recurring.Id, run) ?? throw SecureClient.Foreign();
        return occurrence.Cause switch
        {
            OccurrenceCause.TriggerJob => occurrence.JobId,
            OccurrenceCause.Schedule when storage.Old.Fires(recurring.Id, occurrence.Time) => null,
            _ => CreateJob(storage, recurring, occurrence),
        };
    }

    public static string? CreateJob(SwimStorage storage, RecurringPayload recurring, Occurrence occurrence)
    {
        using var connection = new SwimConnection(storage) { NextId = occurrence.JobId };
        var state = new EnqueuedState(recurring.Queue) { Reason = "Triggered by recurring job scheduler" };
        var parameters = new Dictionary<string, object>
        {
            ["RecurringJobId"] = recurring.Id,
            ["Time"] = JobHelper.ToTimestamp(occurrence.Time),
        };
        var context = new CreateContext(storage, connection, storage.Allowed.Load(recurring.Call), state, parameters);
        return storage.Pipeline.Factory.Create(context)?.Id;
    }
}
