using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Finds the job that has a plain key since the key's first job was cancelled (see <c>KeyRenewer</c>).</summary>
internal static class RenewedKeys
{
    /// <summary>Returns the placement hash of the job that a call has stored when it renewed the key.</summary>
    public static ulong PlaceOf(ulong keyPlace, CallId call) =>
        new SubmissionOptions { Policy = KeyPolicy.Renewed, Call = call }.AdjustId(new WorkflowId(keyPlace, 0)).Place;

    /// <summary>Returns the job, which may be deleted, and the call that stored it. Returns null if the key hasn't been renewed.</summary>
    public static (WorkflowId Id, CallId Call)? FindJob(Bucket bucket, string @namespace, string key)
    {
        // An open job can outlast the key record.
        var keyPlace = WorkflowId.PlaceOf(@namespace, key);
        if (bucket.ReusableKeys?.Contains(keyPlace) == true && KeyedJobs.OpenWorkflowsOf(bucket, @namespace, keyPlace)
            .FindLast(static job => job is { Phase: WorkflowPhase.Active, Submission.Options.Policy: KeyPolicy.Renewed }) is { } open)
            return (open.Id, open.Call);
        return CancellationRecord.Find(bucket, KeyRecord.OfRenewal(@namespace, keyPlace).ShadowPlace) is { } renewal
            && bucket.HolderOf(PlaceOf(keyPlace, renewal.Call), @namespace, key) is { } id
                ? (id, renewal.Call)
                : null;
    }
}
