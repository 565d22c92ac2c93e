using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;

namespace Swim.Core.Planning;

/// <summary>
/// Stops the workflows that a later call with their key has cancelled or superseded. It goes by the cells alone, so the same rules hold
/// for a new call, for one that arrives late, and after a merge. Design: docs/internals/jobs.md.
/// </summary>
internal sealed class KeyKeeper(CellStore store, RunWriter writes, Agenda agenda)
{
    /// <summary>A cell with this ID has changed. It may belong to a workflow, or be the mark of a cancel.</summary>
    public void OnChanged(WorkflowId id)
    {
        if (store.System.Level.Value < JobTerms.Level || store.Find(Buckets.BucketOf(id.Place)) is not { } bucket) return;
        if (CancelMark.KeyPlaceOf(id) is { } keyPlace)
        {
            if (CancelMark.Find(bucket, keyPlace) is { } mark) Settle(bucket, mark.Namespace, keyPlace, newcomer: null);
        }
        else if (bucket.Find(id) is { Lineage: null, Submission: { } submission } cells && HasFacts(bucket, cells.KeyPlace))
        {
            Settle(bucket, submission.Namespace, cells.KeyPlace, newcomer: null);
        }
    }

    /// <summary>A call has stored this workflow. Its name was compared with those of the others, and may differ by an alias.</summary>
    public void OnStored(WorkflowCells cells) => Settle(cells.Home!, cells.Submission!.Namespace, cells.KeyPlace, cells);

    /// <summary>The workflow has ended, so those that wait behind it are looked at.</summary>
    public void OnEnded(WorkflowCells cells)
    {
        if (cells.Home!.Keys is null) return;
        foreach (var other in cells.OthersOfKey().Where(IsActive))
        {
            other.Run!.TouchAll();
            agenda.Soon(other.Id);
        }
    }

    /// <summary>Notes that the workflow also stands for that call, so that cancels before the call spare it.</summary>
    public void NoteCall(WorkflowCells cells, CallId call)
    {
        if (call <= cells.LatestRequest) return;
        writes.Write(new CellKey(cells.Id, CellKind.SkippedCall, default), CellPayloads.Write(call.Write));
    }

    /// <summary>Cancels the workflows of a key that were asked for before the mark, and returns them.</summary>
    public List<WorkflowCells> Cancel(List<WorkflowCells> jobs, CancelMark mark, Principal? by)
    {
        var earlier = jobs.FindAll(job => job.IsCancelledBy(mark));
        foreach (var job in earlier.Where(IsActive))
        {
            writes.WritePrincipal(job.Id, CellKind.Canceller, by);
            Stop(job, StopCause.Cancelled);
        }

        return earlier;
    }

    /// <summary>True if another call with the workflow's key is known.</summary>
    public static bool MayStop(WorkflowCells cells) => cells.Home is { } bucket
        && ((bucket.Keys?.Has(cells.KeyPlace) == true && !bucket.Keys.HasOnly(cells)) || CancelMark.Find(bucket, cells.KeyPlace) is not null);

    private static bool HasFacts(Bucket bucket, ulong keyPlace) =>
        bucket.Keys?.Has(keyPlace) == true || bucket.Forgotten.Find(CancelMark.IdOf(keyPlace)) is not null;

    private static bool IsActive(WorkflowCells job) => job.Phase == WorkflowPhase.Active;

    // A plain workflow gives way only to what was stored after it, because a plain call ignores the other rules.
    private static bool Supersedes(WorkflowCells later, WorkflowCells job, WorkflowCells? newcomer)
    {
        // Two sides of a partition have stored the same call. The rule for rivals cancels one, and this must not cancel the other.
        if (later.Id.Place == job.Id.Place || later.FirstRunId == job.FirstRunId) return false;
        if (!later.HasReusableKey || (!job.HasReusableKey && later.Created < job.Created)) return false;
        if (later.Definition!.Name != job.Definition!.Name && later != newcomer && job != newcomer) return false;
        var replaces = later.Submission!.Terms?.Policy == KeyPolicy.Replace;

        // A workflow method with a firm entry may have acknowledged signals, so a mere duplicate doesn't take its place.
        return job.HasStarted ? job.AwaitsRetry && replaces : !later.HasStarted && (replaces || !job.HasFirmEntry);
    }

    private void Settle(Bucket bucket, string @namespace, ulong keyPlace, WorkflowCells? newcomer)
    {
        var jobs = KeyedJobs.OpenOf(bucket, @namespace, keyPlace);
        if (CancelMark.Find(bucket, keyPlace) is { } mark) Cancel(jobs, mark, by: null);
        jobs.RemoveAll(static job => !IsActive(job));
        for (var at = 0; at < jobs.Count - 1; at++)
        {
            var job = jobs[at];
            if (jobs.Skip(at + 1).LastOrDefault(later => Supersedes(later, job, newcomer)) is not { } successor) continue;
            NoteCall(successor, job.LatestRequest);
            Stop(job, StopCause.Superseded, successor.Id);
        }
    }

    private void Stop(WorkflowCells job, StopCause cause, WorkflowId by = default)
    {
        writes.WriteStop(job, cause, by);
        agenda.Soon(job.Id);
    }
}
