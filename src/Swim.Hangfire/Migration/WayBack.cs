using Hangfire;
using Hangfire.States;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Storage;
using Swim.V1;

namespace Swim.Hangfire.Migration;

/// <summary>Moves recurring jobs back to the old storage, and counts what Swim still has to run.</summary>
internal sealed class WayBack(SwimStorage storage, MigrationPlan plan)
{
    // When each recurring job was found in, or copied to, the old storage.
    private readonly Dictionary<string, DateTime> _copied = [];

    /// <summary>Returns the numbers of unfinished jobs and of recurring jobs that remain in Swim.</summary>
    public (int Jobs, int Recurring) Run()
    {
        var remaining = 0;
        foreach (var entry in storage.Recurring.Store.List())
        {
            var id = entry.Payload.Id;
            if (!_copied.TryGetValue(id, out var copiedAt))
            {
                Copy(entry);
                _copied[id] = copiedAt = DateTime.UtcNow;
            }

            // Until it is removed, the schedule can still catch up on an occurrence from before the copy, such as during this restart.
            if (DateTime.UtcNow - copiedAt < plan.Import.Interval)
            {
                remaining++;
                continue;
            }

            storage.Recurring.Store.Remove(id);
            _copied.Remove(id);
        }

        return (storage.Jobs.List(null, WorkflowState.Running, WorkflowState.Cancelling).Count(), remaining);
    }

    private void Copy(RecurringEntry entry)
    {
        var (payload, target) = (entry.Payload, storage.Old.Storage!);
        using var old = target.GetConnection();
        // The application has added it again at startup, so that version is newer.
        if (OldStorage.RecurringJobIn(old, payload.Id) is not null) return;

        var options = new RecurringJobOptions
        {
            TimeZone = TimeZoneInfo.FindSystemTimeZoneById(payload.TimeZoneId),
            MisfireHandling = payload.Misfire,
#pragma warning disable CS0618 // The recurring job may have been created with it.
            QueueName = payload.Queue ?? EnqueuedState.DefaultQueue,
#pragma warning restore CS0618
        };
        new RecurringJobManager(target).AddOrUpdate(payload.Id, storage.Allowed.Load(payload.Call), entry.Cron, options);
    }
}
