using Microsoft.Extensions.Logging;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// Stores the fields that filters and applications add to a recurring job's hash. Each field is a record of its own, so that writing it
/// can't undo a concurrent change to another field or to the schedule.
/// </summary>
internal sealed class RecurringFields(ClusterRecords records, ILogger log)
{
    private const int FieldsMax = 64, FieldLengthMax = 16 * 1024;

    // Storing a job takes less time than this, or throws.
    private static readonly TimeSpan StoringTimeout = TimeSpan.FromMinutes(2);

    /// <exception cref="UnsupportedException">There are too many fields, or one is too long.</exception>
    public static void CheckLimits(string id, Dictionary<string, string> fields)
    {
        foreach (var (name, value) in fields) CheckLimits(id, name, value, otherFields: fields.Count - 1);
    }

    /// <summary>Returns the fields. <paramref name="owner"/> is the recurring job, or null if it doesn't exist.</summary>
    public Dictionary<string, string> Read(string id, RecurringEntry? owner, bool requiresAll = false) =>
        records.List<Field>(PrefixOf(id), requiresAll).Where(field => field.BelongsTo(owner))
            .ToDictionary(static field => field.Name, static field => field.Value!);

    public string? Read(string id, RecurringEntry? owner, string name) => Find(id, owner, name)?.Value;

    /// <summary>Writes a field, unless it already has that value.</summary>
    /// <param name="id">The recurring job's ID.</param>
    /// <param name="owner">The recurring job, or null if it doesn't exist.</param>
    /// <param name="name">The field's name.</param>
    /// <param name="value">The field's value.</param>
    /// <param name="unfinishedJob">The job whose change to an unfinished state sets the field, if any.</param>
    public void Write(string id, RecurringEntry? owner, string name, string? value, string? unfinishedJob)
    {
        var old = Find(id, owner, name);
        if (old is not null && old.Value == value) return;
        CheckLimits(id, name, value, otherFields: old is null ? Read(id, owner).Count : 0);
        var previous = old?.Lease?.JobId == unfinishedJob ? old?.Lease?.Previous : old?.Value;
        var lease = unfinishedJob is null ? null : new Lease(unfinishedJob, previous, DateTime.UtcNow);
        Save(id, new Field(name, value, owner?.Payload.CreatedAt, lease));
    }

    /// <summary>Writes the fields of an imported recurring job, and returns whether they have been replicated.</summary>
    public bool Import(RecurringEntry owner, Dictionary<string, string> fields) =>
        fields.All(field => Save(owner.Payload.Id, new Field(field.Key, field.Value, owner.Payload.CreatedAt, null)));

    public void Remove(string id)
    {
        foreach (var field in List(id)) records.Remove(NameOf(id, field.Name));
    }

    /// <summary>Records that a job's filters have seen it end, so that the values that they left are final.</summary>
    public void Settle(string id, string jobId)
    {
        foreach (var field in List(id).Where(field => field.Lease?.JobId == jobId)) Save(id, field with { Lease = null });
    }

    /// <summary>
    /// Resets the fields that were set for a job whose filters never saw it end, and returns whether there were any. Otherwise, a flag such
    /// as "Running" would stop the recurring job forever after a crash, or after a cancellation in Swim's dashboard.
    /// </summary>
    /// <param name="id">The recurring job's ID.</param>
    /// <param name="nextJob">The job that the caller is trying to create, perhaps not for the first time, or null.</param>
    /// <param name="jobs">Finds the jobs.</param>
    public bool ResetAbandoned(string id, string? nextJob, ClusterJobs jobs)
    {
        // The job's filters may have written the field between the two lookups, so it is read once more.
        var abandoned = List(id)
            .Where(field => field.Lease is { } lease && IsOver(lease) && records.Find<Field>(NameOf(id, field.Name)) == field).ToList();
        foreach (var field in abandoned)
        {
            if (field.Lease!.Previous is { } previous) Save(id, field with { Value = previous, Lease = null });
            else records.Remove(NameOf(id, field.Name));
            StorageLog.FieldReset(log, field.Name, id, field.Lease.JobId);
        }

        return abandoned.Count > 0;

        bool IsOver(Lease lease) => Reachable.Find(() => jobs.Find(lease.JobId)) is { } job
            ? job.Run is { FinishedUnixMs: > 0 } run
                && (StoredJob.TimeOf(run.FinishedUnixMs) >= lease.Since.AddMilliseconds(-1) || IsOld(lease))
            : lease.JobId == nextJob || IsOld(lease);

        static bool IsOld(Lease lease) => DateTime.UtcNow - lease.Since > StoringTimeout;
    }

    private static string PrefixOf(string id) => $"hangfire-field.{JobIds.HashOf(id)}.";

    private static string NameOf(string id, string name) => PrefixOf(id) + JobIds.HashOf(name);

    private static void CheckLimits(string id, string name, string? value, int otherFields)
    {
        if (otherFields < FieldsMax && name.Length + (value?.Length ?? 0) <= FieldLengthMax) return;
        throw new UnsupportedException(
            $"the field '{JobRequests.Shorten(name, 100)}' of recurring job '{id}'",
            $"A recurring job can have {FieldsMax} extra fields of {FieldLengthMax} characters each. Keep the rest in your own database.");
    }

    private Field? Find(string id, RecurringEntry? owner, string name) =>
        records.Find<Field>(NameOf(id, name)) is { } field && field.BelongsTo(owner) ? field : null;

    private List<Field> List(string id) => records.List<Field>(PrefixOf(id));

    private bool Save(string id, Field field) => records.Save(NameOf(id, field.Name), "Field of a recurring Hangfire job", field);

    // Deleting the schedule through Swim's API leaves its fields behind. The creation time keeps a new recurring job from inheriting them.
    private sealed record Field(string Name, string? Value, DateTime? OwnerCreatedAt, Lease? Lease)
    {
        public bool BelongsTo(RecurringEntry? owner) => OwnerCreatedAt is null || OwnerCreatedAt == owner?.Payload.CreatedAt;
    }

    // The unfinished job for which a field was set, and the value from before that.
    private sealed record Lease(string JobId, string? Previous, DateTime Since);
}
