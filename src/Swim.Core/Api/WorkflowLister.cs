using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Api;

/// <summary>Lists what this replica holds: goes through its workflows from the newest on until the page is full.</summary>
internal sealed class WorkflowLister(ReplicaCall call, ReplicationAcks acks, RunTable runs)
{
    /// <summary>The page of the buckets that are <paramref name="served"/> here.</summary>
    public Listed List(ListCommand list, BucketSet served, BucketSet missing)
    {
        var page = new List<WorkflowSummary>();
        foreach (var (place, run) in runs.After(list.After))
        {
            if (place.Created.PhysicalMs < list.Search?.SinceUnixMs) break;
            if (!served.Contains(run.Cells.Bucket) || run.Summary is not { } summary || !Matches(list, run.Cells, summary)) continue;
            if (page.Count == list.Limit) return new Listed(page, true, missing);
            page.Add(Shown(place, run.Cells, summary, list.MergedSinceUnixMs >= 0));
        }

        return new Listed(page, false, missing);
    }

    private bool Matches(ListCommand list, WorkflowCells cells, RunSummary run) =>
        run.Namespace == list.Namespace
        && (cells.Lineage is null || list.IdPrefix.Length > 0 || list.MergedSinceUnixMs >= 0 || list.Search?.WithChildren == true)
        && run.Name.StartsWith(list.NamePrefix, StringComparison.Ordinal)
        && (list.IdPrefix.Length == 0 || cells.Id.ToString().StartsWith(list.IdPrefix, StringComparison.Ordinal))
        && (list.States == 0 || (list.States & (1 << (int)StateOf(cells, run))) != 0)
        && (list.MergedSinceUnixMs < 0 || cells.Merges is { } merges && merges.LatestUnixMs >= list.MergedSinceUnixMs)
        && (list.Search is not { } search || Matches(search, cells, run));

    private static bool Matches(RunSearch search, WorkflowCells cells, RunSummary run) =>
        (search.UntilUnixMs == 0 || cells.Created.PhysicalMs < search.UntilUnixMs)
        && (!search.OnlyPaused || run.Facts?.IsPaused == true)
        && search.Labels.All(wanted => run.Facts?.Labels.Any(label => label == wanted || label.Split('=')[0] == wanted) == true)
        && (search.Error.Length == 0 || (run.Outcome != WorkflowState.Succeeded && HasError(cells, search.Error))
            || (run.Facts?.Rollback?.Failed > 0 && HasFailedUndo(cells.Run!.Effects!, search.Error)));

    private static bool HasFailedUndo(EffectBook book, string wanted) =>
        wanted.Equals(RollbackView.FailedCode, StringComparison.OrdinalIgnoreCase)
        || book.Failed.Select(id => book.Find(id)!.Failure!).Any(failure => Matches(failure.Code, failure.Message, wanted));

    private static bool Matches(string code, string message, string wanted) =>
        code.Equals(wanted, StringComparison.OrdinalIgnoreCase) || message.Contains(wanted, StringComparison.OrdinalIgnoreCase);

    private static bool HasError(WorkflowCells cells, string wanted) => cells.OfKind(CellKind.Status).Any(cell =>
        cell.Status is { Detail.Failure: var failure } status
        && (Matches(failure.Code, failure.Message, wanted)
            || (status.IsControl && cells.ChildOf((int)cell.Key.Subkey.A) is { } child && HasError(child, wanted))));

    private WorkflowSummary Shown(ListPlace place, WorkflowCells cells, RunSummary run, bool withMerges)
    {
        var shown = StateOf(cells, run);
        return new WorkflowSummary(place, run.Name, shown, run.Tasks, run.Ended, run.Failed, shown.IsTerminal() ? run.FinishedMs : 0)
        {
            Facts = run.Facts,
            Merges = withMerges ? cells.Merges?.Cut(MergeReport.ListedMax) : null,
        };
    }

    // A new end is shown as Get shows it: once as durable as the submission's ack, or after AckTimeout.
    private WorkflowState StateOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal() || call.Now.WallMs - run.FinishedMs >= call.Settings.AckTimeout.TotalMilliseconds) return run.Outcome;
        return acks.LevelOf(cells) >= cells.Submission!.Ack.OrDefault() ? run.Outcome : run.Open;
    }
}
