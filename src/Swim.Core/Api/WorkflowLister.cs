using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Activities;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;

namespace Swim.Core.Api;

/// <summary>
/// Builds this owner's part of a list from the workflows in memory, by scanning them from newest to oldest until the page is full.
/// <c>HistoryLister</c> adds the archived workflows.
/// </summary>
internal sealed class WorkflowLister(
    ReplicaCall call, CellStore store, ReplicationAcks acks, Offers offers, JournalAgreement agreement)
{
    /// <summary>Starts a page for the buckets that are <paramref name="served"/> here.</summary>
    public Page Begin(ListCommand list, BucketSet served, BucketSet missing) =>
        new(this, list, served, missing, new ConcernFinder(call, offers, agreement));

    /// <summary>Builds the whole page if the list's ID prefix identifies a bucket, and returns null otherwise.</summary>
    public Listed? ListById(ListCommand list, BucketSet served, BucketSet missing)
    {
        if (ListFilter.PlacesOf(list.IdPrefix) is not var (first, last)) return null;
        var page = Begin(list, served, missing);
        foreach (var (place, run) in CandidatesOf(list, first, last))
        {
            if (!page.Take(place, run)) break;
        }

        return page.Result;
    }

    /// <summary>
    /// Returns the errors of a workflow's tasks, including those in its children. A task without an error yields two empty strings.
    /// </summary>
    public static IEnumerable<(string Code, string Message)> ErrorsOf(WorkflowCells cells)
    {
        foreach (var cell in cells.OfKind(CellKind.Status))
        {
            yield return (cell.Status.Detail.Failure.Code, cell.Status.Detail.Failure.Message);
            if (!cell.Status.IsControl || DerivedRun.Of(cells).IsRestingJob) continue;
            if (cells.ChildOf((int)cell.Key.Subkey.A) is not { } child) continue;
            foreach (var error in ErrorsOf(child)) yield return error;
        }

        foreach (var error in cells.StepChildren().SelectMany(ErrorsOf)) yield return error;
    }

    // An ID prefix identifies a bucket. The bucket also has the archived workflows that are temporarily loaded, which `RunTable` omits.
    private IEnumerable<(ListPlace Place, DerivedRun Run)> CandidatesOf(ListCommand list, ulong first, ulong last) =>
        from cells in store.Find(Buckets.BucketOf(first))?.Workflows ?? []
        where cells.Id.Place >= first && cells.Id.Place <= last && cells.Submission is not null
        let place = new ListPlace(cells.Created, cells.Id)
        where place > list.After
        orderby place
        select (place, DerivedRun.Of(cells));

    // Returns null for a run that doesn't match the list's filters.
    private WorkflowSummary? RowOf(ListCommand list, ListPlace place, DerivedRun run, ConcernFinder finder)
    {
        if (run.Summary is not { } summary || !Matches(list, place, run.Cells, summary)) return null;
        if (list.Focus is { } focus && !Matches(focus, run.Cells, summary, finder)) return null;
        if (list.Key.Length > 0 && !list.AdmitsKey(place.Id, run.Cells.PeekSubmission()!.Key)) return null;
        var activity = ActivityOf(run.Cells, summary);
        if (!list.Admits(activity.Activity) || !list.Due.Admits(activity.DueMs)) return null;
        var shown = Shown(place, run.Cells, summary, list.MergedSinceUnixMs >= 0) with
        {
            Brief = RunBriefs.Of(run.Cells, activity, list.WithDetails),
        };
        return list.WithDetails ? shown with { Details = finder.DetailsOf(run.Cells, summary) } : shown;
    }

    private static bool Matches(RunFocus focus, WorkflowCells cells, RunSummary run, ConcernFinder finder) =>
        (focus.Admits(null) || focus.Admits(DerivedRun.Of(cells).Failure))
        && (focus.Concerns == Concerns.None || (finder.Of(cells, run) & focus.Concerns) == focus.Concerns);

    private bool Matches(ListCommand list, ListPlace place, WorkflowCells cells, RunSummary run) =>
        list.Admits(new RunKind(run.Namespace, run.Name, StateOf(cells, run), cells.Lineage is not null)) && list.Admits(place)
        && (!list.Finished.IsSet || (list.Finished.Admits(run.FinishedMs) && StateOf(cells, run).IsTerminal()))
        && (list.MergedSinceUnixMs < 0 || cells.Merges is { } merges && merges.LatestUnixMs >= list.MergedSinceUnixMs)
        && (list.Search is not { } search || (search.Admits(run.Facts) && (search.Error.Length == 0 || HasError(search, cells, run))));

    private static bool HasError(RunSearch search, WorkflowCells cells, RunSummary run) =>
        (run.Outcome != WorkflowState.Succeeded && ErrorsOf(cells).Any(error => search.IsError(error.Code, error.Message)))
        || (run.HasStrayEffects && search.Error.Equals(RollbackView.StrayCode, StringComparison.OrdinalIgnoreCase))
        || (run.Facts?.Rollback?.Failed > 0 && HasFailedUndo(cells.Run!.Effects!, search));

    private static bool HasFailedUndo(EffectBook book, RunSearch search) =>
        search.Error.Equals(RollbackView.FailedCode, StringComparison.OrdinalIgnoreCase)
        || book.Failed.Select(id => book.Find(id)!.Failure!).Any(failure => search.IsError(failure.Code, failure.Message));

    private WorkflowSummary Shown(ListPlace place, WorkflowCells cells, RunSummary run, bool withMerges)
    {
        var shown = StateOf(cells, run);
        return new WorkflowSummary(place, run.Name, shown, run.Tasks, run.Ended, run.Failed, shown.IsTerminal() ? run.FinishedMs : 0)
        {
            Facts = run.Facts,
            Merges = withMerges ? cells.Merges?.Cut(MergeReport.ListedMax) : null,
        };
    }

    // While a new outcome isn't shown yet, the last attempt still appears to be running.
    private DueActivity ActivityOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal()) return TreeActivity.Of(cells, call.Now.WallMs).Due;
        return StateOf(cells, run).IsTerminal() ? default : DueActivity.Running;
    }

    // A new outcome is shown under the same rule as in a get: once it is as durable as the submission requested, or after `AckTimeout`.
    private WorkflowState StateOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal() || call.Now.WallMs - run.FinishedMs >= call.Settings.AckTimeout.TotalMilliseconds) return run.Outcome;
        if (acks.LacksOnlyDownOwners(cells.Bucket, cells.LastWrites)) return run.Outcome;
        return acks.LevelOf(cells) >= cells.Submission!.Ack.OrDefault() ? run.Outcome : run.Open;
    }

    /// <summary>A page that a scan is filling.</summary>
    internal sealed class Page(WorkflowLister lister, ListCommand list, BucketSet served, BucketSet missing, ConcernFinder finder) : IRunScan
    {
        private readonly List<WorkflowSummary> _rows = [];
        private bool _hasMore;

        public Listed Result => new(_rows, _hasMore, missing);

        public bool Take(ListPlace place, DerivedRun run)
        {
            if (place.Created.PhysicalMs < list.Search?.SinceUnixMs) return false;
            if (!served.Contains(run.Cells.Bucket) || lister.RowOf(list, place, run, finder) is not { } row) return true;
            _hasMore = _rows.Count == list.Limit;
            if (!_hasMore) _rows.Add(row);
            return !_hasMore;
        }
    }
}
