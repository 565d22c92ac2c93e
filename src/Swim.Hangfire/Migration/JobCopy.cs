using Hangfire.Common;
using Hangfire.Storage;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Migration;

/// <summary>
/// Copies a job from Hangfire's old storage to the cluster, and distinguishes that copy from any other workflow with the same key.
/// </summary>
internal static class JobCopy
{
    /// <summary>
    /// The parameter that a job gets in the old storage before it is copied. A deleted workflow leaves only its key behind, so without
    /// this record, a copy that was deleted during an interrupted import would run again once that key is released.
    /// </summary>
    public const string StartedParameter = "SwimImportStarted";

    /// <summary>Returns whether a different job has the payload's ID in the cluster.</summary>
    public static bool IsIdTaken(SwimStorage storage, JobPayload payload) =>
        storage.Jobs.Find(payload.Id) is { } job && !IsCopyOf(job, payload);

    /// <summary>Stores the copy, unless an earlier call has. The caller holds the job's lock.</summary>
    public static CopyOutcome Store(SwimStorage storage, IStorageConnection old, JobPayload payload, Job job, bool wasStarted)
    {
        // A continuation's link is stored first, and would release or delete the other job.
        if (payload.Parent is not null && IsIdTaken(storage, payload)) return CopyOutcome.KeyTaken;
        if (!wasStarted) old.SetJobParameter(payload.Id, StartedParameter, "true");
        var outcome = Submit(storage, payload, job, wasStarted);
        if (outcome == CopyOutcome.KeyTaken) old.SetJobParameter(payload.Id, StartedParameter, "false");
        return outcome;
    }

    private static bool IsCopyOf(StoredJob job, JobPayload payload) =>
        job.Payload.CreatedAt == payload.CreatedAt && job.Payload.Call.Method == payload.Call.Method;

    private static CopyOutcome Submit(SwimStorage storage, JobPayload payload, Job job, bool wasStarted)
    {
        bool isReplicated;
        try
        {
            isReplicated = NewJobs.Store(storage, payload, job);
        }
        catch (SwimException rejected) when (rejected.Code == SwimErrorCodes.KeyTaken)
        {
            return CopyOutcome.KeyTaken;
        }

        // The key may belong to a job with the same ID from another database, or to a workflow that has been deleted.
        var isOurCopy = storage.Jobs.Find(payload.Id) is { } copy ? IsCopyOf(copy, payload) : wasStarted && IsDeleted(storage, payload.Id);
        return !isOurCopy ? CopyOutcome.KeyTaken : isReplicated ? CopyOutcome.Replicated : CopyOutcome.Unreplicated;
    }

    private static bool IsDeleted(SwimStorage storage, string id)
    {
        var client = storage.Cluster.Client;
        return client.FindAsync(JobIds.KeyOf(id)).Block() is not { } holder || client.GetAsync(holder.Id).BlockOrNull() is null;
    }
}

internal enum CopyOutcome
{
    Replicated,
    Unreplicated,
    KeyTaken,
}
