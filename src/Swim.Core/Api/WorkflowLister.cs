using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Builds this owner's part of a list from the workflows in memory, by scanning them from newest to oldest until the page is full.
/// <c>HistoryLister</c> adds the archived workflows.
/// </summary>
internal sealed class WorkflowLister(
    TurnContext turn, CellStore store, ReplicationAcks acks, SlotOfferTable offers, JournalAgreement agreement, HeldWorkMonitor heldWork)
{
    /// <summary>Starts a page for the buckets that are <paramref name="served"/> here.</summary>
    public Page BeginPage(ListCommand list, BucketSet served, BucketSet missing) =>
        new(this, list, served, missing, new ConcernFinder(turn, offers, agreement, heldWork));

    /// <summary>Builds the whole page if the list's ID prefix identifies a bucket, and returns null otherwise.</summary>
    public Listed? ListById(ListCommand list, BucketSet served, BucketSet missing)
    {
        if (ListFilter.PlacesOf(list.IdPrefix) is not var (first, last)) return null;
        var page = BeginPage(list, served, missing);
        foreach (var (position, run) in CandidatesOf(list, first, last))
        {
            if (!page.Visit(position, run)) break;
        }

        return page.Result;
    }

    /// <summary>
    /// Returns the masked errors of a workflow's tasks, including those in its children. A task without an error yields two empty strings.
    /// </summary>
    public static IEnumerable<(string Code, string Message)> ErrorsOf(WorkflowCells cells) => RunMasks.Hide(cells, StoredErrorsOf(cells));

    private static IEnumerable<(string Code, string Message)> StoredErrorsOf(WorkflowCells cells)
    {
        foreach (var cell in cells.OfKind(CellKind.Status))
        {
            yield return (cell.Status.Detail.Failure.Code, cell.Status.Detail.Failure.Message);
            if (!cell.Status.IsControl || DerivedRun.Of(cells).IsIdleJob) continue;
            if (cells.ChildOf((int)cell.Key.Subkey.A) is not { } child) continue;
            foreach (var error in StoredErrorsOf(child)) yield return error;
        }

        foreach (var error in cells.StepChildren().SelectMany(StoredErrorsOf)) yield return error;
    }

    // An ID prefix identifies a bucket. The bucket also has the archived workflows that are temporarily loaded, which `RunTable` omits.
    private IEnumerable<(ListPlace Place, DerivedRun Run)> CandidatesOf(ListCommand list, ulong first, ulong last) =>
        from cells in store.Find(Buckets.BucketOf(first))?.Workflows ?? []
        where cells.Id.Place >= first && cells.Id.Place <= last && cells.Submission is not null
        let position = new ListPlace(cells.Created, cells.Id)
        where position > list.After
        orderby position
        select (position, DerivedRun.Of(cells));

    // Returns null for a run that doesn't match the list's filters.
    private DueActivity? ActivityIfListed(ListCommand list, ListPlace position, DerivedRun run, ConcernFinder finder)
    {
        if (run.Summary is not { } summary || !Matches(list, position, run.Cells, summary)) return null;
        if (list.Focus is { } focus && !Matches(focus, run.Cells, summary, finder)) return null;
        if (list.Key.Length > 0 && !list.MatchesKey(position.Id, run.Cells.PeekSubmission()!.Key)) return null;
        var activity = ActivityOf(run.Cells, summary);
        return list.Matches(activity.Activity) && list.Due.Matches(activity.DueMs) ? activity : null;
    }

    private WorkflowSummary RowOf(ListCommand list, ListPlace position, DerivedRun run, DueActivity activity, ConcernFinder finder)
    {
        var summary = run.Summary!;
        var row = BuildRow(position, run.Cells, summary, list.MergedSinceUnixMs >= 0) with
        {
            Brief = RunBriefs.Of(run.Cells, activity, list.WithDetails),
        };
        return list.WithDetails ? row with { Details = finder.DetailsOf(run.Cells, summary) } : row;
    }

    // An idle job that is due may be held, and then counts as waiting.
    private bool IsUnlistedIdleJob(ListCommand list, DerivedRun run) => run.IdleActivityAt(turn.Now.WallMs) is { Activity: var activity }
        && (!list.Matches(run.Summary!.Outcome) || (run.Summary.Facts?.IsPaused != true && list.Search?.OnlyPaused == true)
            || !(list.Matches(activity) || (activity == RunActivity.Queued && list.Matches(RunActivity.Waiting))));

    private static bool Matches(RunFocus focus, WorkflowCells cells, RunSummary run, ConcernFinder finder) =>
        // `Matches(null)` is true if the focus doesn't filter by failure, which avoids computing the failure.
        (focus.Matches(null) || focus.Matches(DerivedRun.Of(cells).Failure))
        && (focus.Concerns == Concerns.None || (finder.Of(cells, run) & focus.Concerns) == focus.Concerns);

    /// <summary>Applies the filters that need only the run's summary and errors.</summary>
    public bool Matches(ListCommand list, ListPlace position, WorkflowCells cells, RunSummary run) =>
        list.Matches(new RunKind(run.Namespace, run.Name, VisibleStateOf(cells, run), cells.Lineage is not null)) && list.Matches(position)
        && (!list.Finished.IsSet || (list.Finished.Matches(run.FinishedMs) && VisibleStateOf(cells, run).IsTerminal()))
        && (list.MergedSinceUnixMs < 0 || cells.Merges is { } merges && merges.LatestUnixMs >= list.MergedSinceUnixMs)
        && (list.Search is not { } search || (search.Matches(run.Facts) && (search.Error.Length == 0 || HasError(search, cells, run))));

    private static bool HasError(RunSearch search, WorkflowCells cells, RunSummary run) =>
        (run.Outcome != WorkflowState.Succeeded && ErrorsOf(cells).Any(error => search.MatchesError(error.Code, error.Message)))
        || ((run.HasStrayEffects || run.HasUnknownEffects) && search.IsForStrayEffects())
        || (run.Facts?.Rollback?.Failed > 0 && HasFailedUndo(cells, cells.Run!.Effects!, search));

    private static bool HasFailedUndo(WorkflowCells cells, EffectTracker effects, RunSearch search) =>
        search.Error.Equals(RollbackView.FailedCode, StringComparison.OrdinalIgnoreCase)
        || RunMasks.Hide(cells, effects.Failed.Select(id => effects.Find(id)!.Failure!).Select(static undo => (undo.Code, undo.Message)))
            .Any(error => search.MatchesError(error.Code, error.Message));

    private WorkflowSummary BuildRow(ListPlace position, WorkflowCells cells, RunSummary run, bool withMerges)
    {
        var state = VisibleStateOf(cells, run);
        return new WorkflowSummary(position, run.Name, state, run.Tasks, run.Ended, run.Failed, state.IsTerminal() ? run.FinishedMs : 0)
        {
            Facts = run.Facts,
            Merges = withMerges ? cells.Merges?.Cut(MergeReport.ListedMax) : null,
        };
    }

    /// <summary>Returns the activity that lists show. While a new outcome isn't shown yet, the last attempt appears to run.</summary>
    public DueActivity ActivityOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal()) return TreeActivity.Of(cells, turn.Now.WallMs).Due;
        return VisibleStateOf(cells, run).IsTerminal() ? default : DueActivity.Running;
    }

    /// <summary>
    /// Returns the state that lists show. As in a get, a new outcome is shown once it is as durable as the submission requested, or after
    /// <c>AckTimeout</c>.
    /// </summary>
    public WorkflowState VisibleStateOf(WorkflowCells cells, RunSummary run)
    {
        if (!run.Outcome.IsTerminal() || turn.Now.WallMs - run.FinishedMs >= turn.Settings.AckTimeout.TotalMilliseconds) return run.Outcome;
        if (acks.LacksOnlyDownOwners(cells.Bucket, cells.LastWrites)) return run.Outcome;
        return acks.LevelOf(cells) >= cells.Submission!.Ack.OrDefault() ? run.Outcome : run.OpenState;
    }

    /// <summary>A page that a scan is filling.</summary>
    internal sealed class Page(WorkflowLister lister, ListCommand list, BucketSet served, BucketSet missing, ConcernFinder finder)
        : IRunScan
    {
        // For a list by due time, the earliest runs of the current step. The latest of them comes first, so that it can be replaced.
        private readonly PriorityQueue<(DerivedRun Run, DueActivity Activity), DuePlace> _earliest =
            new(Comparer<DuePlace>.Create(static (left, right) => right.CompareTo(left)));

        private List<WorkflowSummary> _rows = [];
        private bool _hasMore;

        public Listed Result
        {
            get
            {
                OnStepEnded();
                return new(_rows, _hasMore, missing);
            }
        }

        public bool Ignores(DerivedRun run) => !(run.Created.PhysicalMs < list.Search?.SinceUnixMs) && lister.IsUnlistedIdleJob(list, run);

        public bool Visit(ListPlace position, DerivedRun run)
        {
            if (position.Created.PhysicalMs < list.Search?.SinceUnixMs) return false;
            if (!served.Contains(run.Cells.Bucket) || lister.ActivityIfListed(list, position, run, finder) is not { } activity) return true;
            if (list.IsByDueTime)
            {
                if (_earliest.Count < list.Limit) _earliest.Enqueue((run, activity), new(activity.DueMs, position));
                else _earliest.EnqueueDequeue((run, activity), new(activity.DueMs, position));
                return true;
            }

            _hasMore = _rows.Count == list.Limit;
            if (!_hasMore) _rows.Add(lister.RowOf(list, position, run, activity, finder));
            return !_hasMore;
        }

        // The rows are built before their runs can change.
        public void OnStepEnded()
        {
            if (_earliest.Count == 0) return;
            while (_earliest.TryDequeue(out var next, out var at)) _rows.Add(lister.RowOf(list, at.Place, next.Run, next.Activity, finder));
            _rows = [.. _rows.OrderBy(DuePlace.Of).Take(list.Limit)];
        }
    }
}
