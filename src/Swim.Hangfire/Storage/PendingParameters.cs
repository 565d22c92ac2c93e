using Hangfire.Common;
using Hangfire.States;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Keeps the parameters that filters set while a job is requeued, rescheduled or deleted. A job's input never changes, and only an
/// attempt can write its checkpoint, so they wait in a record until the next attempt has taken them over, or the job is gone.
/// </summary>
internal sealed class PendingParameters(ClusterRecords records, StateFilters filters)
{
    /// <summary>The parameter that gets a new value when <c>Requeue</c> has shown the filters a waiting job enter its queue.</summary>
    public const string RequeueParameter = "SwimRequeue";

    private const string Prefix = "hangfire-parameters.";

    // The entry that names a record's job, because the record's own name has only a hash.
    private const string JobEntry = "SwimJobId";

    /// <summary>Returns false for a job that went straight to its queue and hasn't run, so that most attempts need no lookup.</summary>
    public static bool ArePossible(JobPayload payload, bool hasRun) => hasRun || payload.DueAt is not null || payload.Parent is not null;

    public static bool ArePossible(StoredJob job) =>
        ArePossible(job.Payload, job.Progress is not null || job.Run?.FinishedUnixMs > 0 || job.Task?.Generation > 0);

    /// <summary>Returns whether deleting the job removes it, instead of leaving it in the Deleted state.</summary>
    public static bool IsErasedByDeletion(StoredJob job) => job.Run?.FinishedUnixMs > 0 && job.StateName != DeletedState.StateName;

    /// <summary>Leaves out the adapter's own parameters.</summary>
    public static IEnumerable<string> SetByFilters(IEnumerable<string> names) => names.Except([RequeueParameter, DataHolder.Parameter]);

    public Dictionary<string, string?>? Find(string id)
    {
        var pending = records.Find<Dictionary<string, string?>>(NameOf(id));
        pending?.Remove(JobEntry);
        return pending;
    }

    /// <exception cref="UnsupportedException">The parameters wouldn't fit in the job's checkpoint.</exception>
    public void Add(StoredJob job, Dictionary<string, string?> changes)
    {
        var pending = StoredJob.Merge(Find(job.Payload.Id) ?? [], changes);
        LocalJob.CheckSize(StoredJob.Merge(job.Progress?.Parameters ?? [], pending), changes.Keys.First());
        pending[JobEntry] = job.Payload.Id;
        records.Save(NameOf(job.Payload.Id), "Parameters of a waiting Hangfire job", pending);
    }

    /// <summary>Passes the pending parameters to an attempt that is starting.</summary>
    public void PassTo(LocalJob job, bool hasRun)
    {
        if (!ArePossible(job.Payload, hasRun) || IsOrdinary(job) || Find(job.Payload.Id) is not { } pending) return;
        if (pending.TryGetValue(RequeueParameter, out var requeue) && requeue != job.Get(RequeueParameter) && IsWaiting(job.State!.Name))
            job.State = StoredJob.Describe(new EnqueuedState(job.Payload.Queue));
        foreach (var (name, value) in pending) job.Set(name, value);
        job.HasPendingParameters = true;
    }

    public void Remove(string id) => records.Remove(NameOf(id));

    /// <summary>Removes the records of jobs that have expired without another attempt.</summary>
    public void RemoveOrphans(ClusterJobs jobs, CancellationToken cancel)
    {
        foreach (var pending in records.List<Dictionary<string, string?>>(Prefix))
        {
            cancel.ThrowIfCancellationRequested();
            if (pending.GetValueOrDefault(JobEntry) is { } id && jobs.Find(id) is null) Remove(id);
        }
    }

    public static bool IsWaiting(string state) => state == ScheduledState.StateName || state == AwaitingState.StateName;

    private static string NameOf(string id) => Prefix + JobIds.HashOf(id);

    // Only the application's filters cause a record. A job that starts early was changed by a process that may have other filters.
    private bool IsOrdinary(LocalJob job) => IsWaiting(job.State!.Name)
        && !(job.State.Data.TryGetValue("EnqueueAt", out var due) && JobHelper.DeserializeDateTime(due) > DateTime.UtcNow.AddSeconds(1))
        && !filters.HasCustom(job);
}
