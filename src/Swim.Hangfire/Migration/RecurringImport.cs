using Hangfire;
using Hangfire.Storage;
using Swim.Client;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Migration;

/// <summary>
/// Moves recurring jobs from the old storage to schedules. A schedule creates no jobs while the old storage has its recurring job, so an
/// interrupted import leaves exactly one of the two in charge.
/// </summary>
internal sealed class RecurringImport(SwimStorage storage)
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMilliseconds(100);

    public void Run(ImportReport report, Func<bool> mayContinue)
    {
        using var old = storage.Old.Storage!.GetConnection();
        foreach (var id in old.GetAllItemsFromSet(SwimConnection.RecurringSet))
        {
            if (!mayContinue())
            {
                report.IsUnfinished = true;
                return;
            }

            report.Try(() =>
            {
                using var _ = report.IsDryRun ? null : OldStorage.LockRecurringJob(old, id, LockTimeout);
                if (OldStorage.RecurringJobIn(old, id) is { } hash) Move(old, id, hash, report);
            });
        }
    }

    private static DateTime? OverdueTimeOf(RecurringEntry entry) => entry.NextExecution is { } next && next <= DateTime.UtcNow
        && (entry.Payload.Misfire != MisfireHandlingMode.Ignorable || !Occurrence.IsMisfire(next, DateTime.UtcNow)) ? next : null;

    private void Move(IStorageConnection old, string id, Dictionary<string, string> hash, ImportReport report)
    {
        try
        {
            var entry = RecurringHash.Read(id, hash);
            entry = entry with { Payload = entry.Payload with { LastExecution = entry.LastExecution, LastJobId = entry.LastJobId } };
            storage.Recurring.Store.Validate(entry);
            var fields = RecurringHash.ExtrasIn(hash);
            RecurringFields.CheckLimits(id, fields);
            if (!report.IsDryRun && !Copy(entry, fields))
            {
                report.IsUnfinished = true;
                return;
            }
        }
        catch (Exception error) when (error is not (SwimException { Retryable: true } or OutOfMemoryException))
        {
            var reason = report.Staying[$"Recurring job '{id}'"] = error.GetBaseException().Message;
            var text = $"Swim can't import this recurring job, so it doesn't run. {reason}";
            if (!report.IsDryRun && hash.GetValueOrDefault(RecurringHash.Error) != text)
                OldStorage.UpdateRecurringJob(old, id, new() { [RecurringHash.Error] = text }, nextExecution: null);
            return;
        }

        if (!report.IsDryRun) OldStorage.RemoveRecurringJob(old, id);
        report.Count(ImportedKind.Recurring);
    }

    // The schedule is saved first, so that each occurrence is either overdue here or still to come there. Returns false until the
    // schedule, its extra fields and the overdue job have been replicated.
    private bool Copy(RecurringEntry entry, Dictionary<string, string> fields)
    {
        if (!storage.Recurring.Store.Replace(entry) || !storage.Recurring.Fields.Import(entry, fields)) return false;
        if (OverdueTimeOf(entry) is not { } time) return true;
        using var connection = new SwimConnection(storage) { ImportedRecurringJob = entry.Payload.Id };
        OccurrenceHandler.CreateJob(storage, connection, entry.Payload, Occurrence.At(entry.Payload.Id, time));
        return !connection.HasUnreplicatedJob;
    }
}
