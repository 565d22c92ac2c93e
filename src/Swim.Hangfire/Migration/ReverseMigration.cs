using Hangfire;
using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Storage;
using Swim.V1;

namespace Swim.Hangfire.Migration;

/// <summary>
/// Implements <c>ReturnToHangfire</c>. It moves recurring jobs back to Hangfire's own storage, and counts the jobs that Swim still has to
/// run.
/// </summary>
internal sealed class ReverseMigration(SwimStorage storage, MigrationPlan plan)
{
    // When each recurring job was found in, or copied to, the old storage.
    private readonly Dictionary<string, DateTime> _copiedAtById = [];

    /// <summary>Returns the numbers of unfinished jobs and of recurring jobs that remain in Swim.</summary>
    public (int Jobs, int Recurring) Run()
    {
        var (remaining, pass) = (0, new ImportReport(isDryRun: false));
        foreach (var entry in storage.Recurring.Store.List())
        {
            var id = entry.Payload.Id;
            if (!_copiedAtById.ContainsKey(id)) pass.Try(() => Copy(entry));

            // Until it is removed, the schedule can still catch up on an occurrence from before the copy, such as during this restart.
            if (!_copiedAtById.TryGetValue(id, out var copiedAt) || DateTime.UtcNow - copiedAt < plan.Import.Interval)
            {
                remaining++;
                continue;
            }

            storage.Recurring.Fields.Remove(id);
            storage.Recurring.Errors.Clear(id);
            storage.Recurring.Store.Remove(id);
            _copiedAtById.Remove(id);
        }

        pass.ThrowIfFailed();
        return (storage.Jobs.List(null, WorkflowState.Running, WorkflowState.Cancelling).Count(), remaining);
    }

    private void Copy(RecurringEntry entry)
    {
        var (payload, target) = (entry.Payload, storage.Old.Storage!);
        using var old = target.GetConnection();
        // If the application has added it again at startup, that version is newer.
        if (OldStorage.RecurringJobIn(old, payload.Id) is null) Add(entry, target);
        CopyFields(entry, old);
        _copiedAtById[payload.Id] = DateTime.UtcNow;
    }

    // Filters write to the old storage as soon as it has the recurring job, so any value that is already there is newer.
    private void CopyFields(RecurringEntry entry, IStorageConnection old)
    {
        var id = entry.Payload.Id;
        using var _ = OldStorage.LockRecurringJob(old, id, OldStorage.RecurringLockTimeout);
        if (OldStorage.RecurringJobIn(old, id) is not { } hash) return;
        var missing = storage.Recurring.Fields.Read(id, entry, requiresAll: true)
            .Where(field => !hash.ContainsKey(field.Key)).ToDictionary();
        if (missing.Count > 0) OldStorage.UpdateRecurringJob(old, id, missing, nextExecution: null);
    }

    private void Add(RecurringEntry entry, JobStorage target)
    {
        var payload = entry.Payload;
        var options = new RecurringJobOptions
        {
            TimeZone = TimeZoneInfo.FindSystemTimeZoneById(payload.TimeZoneId),
            MisfireHandling = payload.Misfire,
#pragma warning disable CS0618 // The recurring job may have been created with it.
            QueueName = payload.Queue ?? EnqueuedState.DefaultQueue,
#pragma warning restore CS0618
        };
        // With the real time, Hangfire would repeat an occurrence that Swim has just run.
        var manager = new RecurringJobManager(
            target, JobFilterProviders.Providers, new DefaultTimeZoneResolver(),
            static () => DateTime.UtcNow + OldStorage.FirstOccurrenceLead);
        manager.AddOrUpdate(payload.Id, storage.Allowed.Load(payload.Call), entry.Cron, options);
    }
}
