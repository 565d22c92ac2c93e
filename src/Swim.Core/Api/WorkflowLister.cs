using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Api;

/// <summary>Lists what this replica holds: goes through its workflows from the newest on until the page is full.</summary>
internal sealed class WorkflowLister(ReplicaCall call, CellStore store, ReplicationAcks acks, RunTable runs, Offers offers)
{
    /// <summary>The page of the buckets that are <paramref name="served"/> here.</summary>
    public Listed List(ListCommand list, BucketSet served, BucketSet missing)
    {
        var (page, finder) = (new List<WorkflowSummary>(), new ConcernFinder(call, offers));
        foreach (var (place, run) in CandidatesOf(list))
        {
            if (place.Created.PhysicalMs < list.Search?.SinceUnixMs) break;
            if (!served.Contains(run.Cells.Bucket) || run.Summary is not { } summary || !Matches(list, run.Cells, summary)) continue;
            if (list.Focus is { } focus && !Matches(focus, run.Cells, summary, finder)) continue;
            if (page.Count == list.Limit) return new Listed(page, true, missing);
            var shown = Shown(place, run.Cells, summary, list.MergedSinceUnixMs >= 0);
            page.Add(list.WithDetails ? shown with { Details = finder.DetailsOf(run.Cells, summary) } : shown);
        }

        return new Listed(page, false, missing);
    }

    // A whole ID needs no search.
    private IEnumerable<(ListPlace Place, DerivedRun Run)> CandidatesOf(ListCommand list)
    {
        if (!WorkflowId.TryParse(list.IdPrefix, out var id)) return runs.After(list.After);
        if (store.Find(id) is not { Submission: not null } cells) return [];
        var place = new ListPlace(cells.Created, id);
        return place > list.After ? [(place, DerivedRun.Of(cells))] : [];
    }

    private static bool Matches(RunFocus focus, WorkflowCells cells, RunSummary run, ConcernFinder finder) =>
        run.Name.Contains(focus.NamePart, StringComparison.OrdinalIgnoreCase)
        && (focus.FailedTool.Length == 0 || DerivedRun.Of(cells).Failure?.Tool == focus.FailedTool)
        && (focus.FailedCode.Length == 0 || DerivedRun.Of(cells).Failure?.Code == focus.FailedCode)
        && (focus.Concerns == Concerns.None || (finder.Of(cells, run) & focus.Concerns) == focus.Concerns);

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
        && HasAll(run.Facts?.Labels ?? [], search.Labels)
        && (search.Error.Length == 0 || (run.Outcome != WorkflowState.Succeeded && HasError(cells, search.Error))
            || (run.Facts?.Rollback?.Failed > 0 && HasFailedUndo(cells.Run!.Effects!, search.Error)));

    // Asked of every workflow, so it allocates nothing.
    private static bool HasAll(IReadOnlyList<string> labels, IReadOnlyList<string> wanted)
    {
        for (var at = 0; at < wanted.Count; at++)
        {
            if (!Has(labels, wanted[at])) return false;
        }

        return true;
    }

    private static bool Has(IReadOnlyList<string> labels, string wanted)
    {
        for (var at = 0; at < labels.Count; at++)
        {
            var label = labels[at];
            if (label == wanted || (label.IndexOf('=') == wanted.Length && label.StartsWith(wanted, StringComparison.Ordinal))) return true;
        }

        return false;
    }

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
