using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Enforces the rules of reusable job keys: it stops each workflow that a later call with the same key has cancelled or superseded. A call
/// is a client's request to submit or cancel a job. The class decides from the stored cells alone, so the same rules apply to a new call,
/// to a call that arrives late, and after a merge. Design: docs/internals/jobs.md.
/// </summary>
internal sealed class JobKeyEnforcer(CellStore store, RunWriter writes, ReplanQueue replans)
{
    /// <summary>
    /// Applies the key rules after a cell with this ID has changed. The ID can belong to a workflow or to a key's cancellation record
    /// (<c>CancellationRecord</c>).
    /// </summary>
    public void OnChanged(WorkflowId id)
    {
        if (store.Find(Buckets.BucketOf(id.Place)) is not { } bucket) return;

        // A key is identified by its hash, called its place.
        if (CancellationRecord.KeyPlaceOf(id) is { } keyPlace)
        {
            if (CancellationRecord.Find(bucket, keyPlace) is { } cancellation)
                Enforce(bucket, cancellation.Namespace, keyPlace, newcomer: null);
        }
        else if (bucket.Find(id) is { Lineage: null, Submission: { } submission } cells && HasKeyState(bucket, cells.KeyPlace))
        {
            Enforce(bucket, submission.Namespace, cells.KeyPlace, newcomer: null);
        }
    }

    /// <summary>
    /// Applies the key rules to a workflow that a call has just stored. The call has already compared its name with those of the key's
    /// other workflows, so a different name is accepted as an alias.
    /// </summary>
    public void OnStored(WorkflowCells cells) => Enforce(cells.OwningBucket!, cells.Submission!.Namespace, cells.KeyPlace, cells);

    /// <summary>Replans the workflows that were waiting for this one, because they have the same key.</summary>
    public void OnFinished(WorkflowCells cells)
    {
        if (cells.OwningBucket!.ReusableKeys is null) return;
        foreach (var other in cells.OthersWithKey().Where(IsActive))
        {
            other.Run!.TouchAll();
            replans.AddNow(other.Id);
        }
    }

    /// <summary>
    /// Records that a call was skipped or superseded in favor of this workflow, so that cancellations older than the call don't affect it.
    /// </summary>
    public void RecordSkippedCall(WorkflowCells cells, CallId call)
    {
        if (call <= cells.LatestRequest) return;
        writes.Write(new CellKey(cells.Id, CellKind.SkippedCall, default), CellPayloads.Write(call.Write));
    }

    /// <summary>Stops a workflow in favor of another with the same key, which then represents its calls.</summary>
    public void Supersede(WorkflowCells job, WorkflowCells successor)
    {
        RecordSkippedCall(successor, job.LatestRequest);
        Stop(job, StopCause.Superseded, successor.Id);
    }

    /// <summary>Cancels the workflows of a key that were requested before the cancellation, and returns them.</summary>
    public List<WorkflowCells> Cancel(List<WorkflowCells> jobs, CancellationRecord cancellation, Principal? by)
    {
        var earlier = jobs.FindAll(job => job.IsCancelledBy(cancellation));
        foreach (var job in earlier.Where(IsActive))
        {
            writes.WritePrincipal(job.Id, CellKind.Canceller, by);
            Stop(job, StopCause.Cancelled);
        }

        return earlier;
    }

    /// <summary>
    /// Returns true if another workflow or a cancellation with the same key is known, so the key rules might stop this workflow.
    /// </summary>
    public static bool MayStop(WorkflowCells cells) => cells.OwningBucket is { } bucket
        && ((bucket.ReusableKeys?.Contains(cells.KeyPlace) == true && !bucket.ReusableKeys.HasOnly(cells))
            || CancellationRecord.Find(bucket, cells.KeyPlace) is not null);

    private static bool HasKeyState(Bucket bucket, ulong keyPlace) =>
        bucket.ReusableKeys?.Contains(keyPlace) == true || bucket.Tombstones.Find(CancellationRecord.IdOf(keyPlace)) is not null;

    private static bool IsActive(WorkflowCells job) => job.Phase == WorkflowPhase.Active;

    // Returns true if `later` replaces `job`. `newcomer` is the workflow that a call has just stored, if any. A workflow whose key isn't
    // reusable is superseded only by one that was stored after it, because its own call ignored these rules.
    private bool Supersedes(WorkflowCells later, WorkflowCells job, WorkflowCells? newcomer)
    {
        // Both sides of a partition have stored the same call. The rule for conflicting submissions cancels one copy, so this rule must not
        // cancel the other.
        if (later.Id.Place == job.Id.Place || later.FirstRunId == job.FirstRunId) return false;
        if (!later.HasReusableKey || (!job.HasReusableKey && later.Created < job.Created)) return false;
        if (later.Definition!.Name != job.Definition!.Name && later != newcomer && job != newcomer) return false;
        var replaces = later.Submission!.Options?.Policy == KeyPolicy.Replace;

        // A minority has stored `later`, and the majority may have started `job`. Under the other rules, `later` is the one that yields.
        if (later.IsKeyGuarded && (!replaces || (later.AwaitsKey && !job.AwaitsKey))) return false;

        // Such a workflow may wait for months, so it is stopped instead of awaited. One that enqueues its own replacement finishes.
        if (replaces && job is { HasStarted: true, HasFurtherSteps: true } && later.Submission.Options!.ChainStart == default
            && store.System.Level.IsActive(ClusterVersion.V7))
            return true;

        // A workflow method with a committed journal entry may have acknowledged signals, so a mere duplicate doesn't replace it.
        return job.HasStarted ? job.AwaitsRetry && replaces : !later.HasStarted && (replaces || !job.HasCommittedEntry);
    }

    private void Enforce(Bucket bucket, string @namespace, ulong keyPlace, WorkflowCells? newcomer)
    {
        var jobs = KeyedJobs.OpenWorkflowsOf(bucket, @namespace, keyPlace);
        if (CancellationRecord.Find(bucket, keyPlace) is { } cancellation) Cancel(jobs, cancellation, by: null);
        jobs.RemoveAll(static job => !IsActive(job));
        for (var index = 0; index < jobs.Count - 1; index++)
        {
            var job = jobs[index];
            if (jobs.Skip(index + 1).LastOrDefault(later => Supersedes(later, job, newcomer)) is { } successor) Supersede(job, successor);
        }
    }

    private void Stop(WorkflowCells job, StopCause cause, WorkflowId by = default)
    {
        writes.WriteStop(job, cause, by);
        replans.AddNow(job.Id);
    }
}
