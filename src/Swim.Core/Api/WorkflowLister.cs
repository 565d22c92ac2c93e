using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>Lists what this replica holds: goes through its workflows from the newest on until the page is full.</summary>
internal sealed class WorkflowLister(ReplicaState state, ReplicationAcks acks, InitialSync initialSync, RunTable runs)
{
    /// <summary>The page of the buckets that this node acts for and has complete; the others are missing from it.</summary>
    public Listed List(ListCommand list)
    {
        var (served, missing) = (new BucketSet(), new BucketSet());
        foreach (var bucket in list.Buckets.Members) (Serves(bucket) ? served : missing).Add(bucket);
        var page = new List<WorkflowSummary>();
        foreach (var (place, run) in runs.After(list.After))
        {
            if (!served.Contains(run.Cells.Bucket) || run.Summary is not { } summary || !Matches(list, run.Cells, summary)) continue;
            if (page.Count == list.Limit) return new Listed(page, true, missing);
            page.Add(Shown(place, run.Cells, summary, list.MergedSinceUnixMs >= 0));
        }

        return new Listed(page, false, missing);
    }

    // A bucket with workflows that this node cannot read is listed by an owner that can.
    private bool Serves(int bucket) => state.Placement.Acts(bucket) && !initialSync.IsUnderWay(bucket) && state.MayTell(bucket)
        && (state.Level.Value <= state.Settings.Level
            || state.Store.Find(bucket)?.Workflows.Any(static workflow => workflow.IsAboveThisNode) != true);

    private bool Matches(ListCommand list, WorkflowCells cells, RunSummary run) =>
        run.Namespace == list.Namespace
        && (cells.Lineage is null || list.IdPrefix.Length > 0 || list.MergedSinceUnixMs >= 0)
        && run.Name.StartsWith(list.NamePrefix, StringComparison.Ordinal)
        && (list.IdPrefix.Length == 0 || cells.Id.ToString().StartsWith(list.IdPrefix, StringComparison.Ordinal))
        && (list.States == 0 || (list.States & (1 << (int)StateOf(cells, run))) != 0)
        && (list.MergedSinceUnixMs < 0 || cells.Merges is { } merges && merges.LatestUnixMs >= list.MergedSinceUnixMs);

    private WorkflowSummary Shown(ListPlace place, WorkflowCells cells, RunSummary run, bool withMerges)
    {
        var shown = StateOf(cells, run);
        return new WorkflowSummary(place, run.Name, shown, run.Tasks, run.Ended, run.Failed, shown.IsTerminal() ? run.FinishedMs : 0)
        {
            Merges = withMerges ? cells.Merges?.Cut(MergeReport.ListedMax) : null,
        };
    }

    // A new end is shown as Get shows it: once as durable as the submission's ack, or after AckTimeout.
    private WorkflowState StateOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal() || state.Now.WallMs - run.FinishedMs >= state.Settings.AckTimeout.TotalMilliseconds) return run.Outcome;
        var asked = cells.Submission!.Ack == AckLevel.None ? AckLevel.K : cells.Submission.Ack;
        return acks.LevelOf(cells) >= asked ? run.Outcome : run.Open;
    }
}
