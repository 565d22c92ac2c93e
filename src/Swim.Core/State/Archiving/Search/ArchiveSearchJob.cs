using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A background I/O job that finds one page of archived workflows for a list, plus one more workflow to show whether further pages exist.
/// Each history file has sections of summary rows for successful, unsuccessful and open workflows. The job reads the sections newest
/// first, and skips those whose times, buckets, kinds (namespace, name and state) or labels rule out a match.
/// </summary>
internal sealed record ArchiveSearchJob(ListCommand List, BucketSet ServedBuckets, IReadOnlyList<FileSnapshot> Files, DeclaredMarks Marks)
    : HistoryJob<ArchiveSearchResult>
{
    /// <summary>A job gives up after this many rows, which take about as long to read as a list's timeout.</summary>
    public const int RowsMax = 6_000_000;

    public override HistoryLane Lane => HistoryLane.Searches;

    /// <summary>The time and the cluster on which the rows of dormant runs depend. It is null if no file has such rows.</summary>
    public DormantConcernFinder? Cluster { get; init; }

    /// <summary>Matches the list's text, if it has one.</summary>
    public TextMatcher? Text { get; init; }

    /// <summary>The last position to search, or null to search to the end of the list.</summary>
    public ListPlace? End { get; init; }

    /// <summary>The workflows whose archive entries contain the text, although their rows may not.</summary>
    public IReadOnlySet<ListPlace> EntryMatches { get; init; } = new HashSet<ListPlace>();

    // The page starts at the end of the previous page, or at the end of the requested time range if that is older.
    private HlcTimestamp Newest => List.Search?.UntilUnixMs is > 0 and long untilMs && untilMs <= List.After.Created.PhysicalMs
        ? HlcTimestamp.From(untilMs, 0)
        : List.After.Created;

    /// <summary>Returns the kinds of sections that can contain a match.</summary>
    public static SectionKind[] SectionsFor(ListCommand list) =>
        MayListDormant(list) ? [.. FinishedSectionsFor(list), SectionKind.Open] : FinishedSectionsFor(list);

    /// <summary>
    /// Returns the position that a search reaches by reading about this many blocks of rows, or null if it then reaches the end. The tables
    /// of contents provide the answer, so no file is read.
    /// </summary>
    public ListPlace? PositionAfter(HistoryDisk disk, int blocks)
    {
        var (newest, sinceMs) = (Newest, List.Search?.SinceUnixMs ?? 0);
        return ReadersOf(disk)
            .SelectMany(reader => reader.Section.NewestByBlock.SkipWhile(first => first >= newest).Take(blocks + 1))
            .Where(first => first.PhysicalMs >= sinceMs).OrderDescending()
            .Select(static first => (ListPlace?)new ListPlace(first, default)).ElementAtOrDefault(blocks);
    }

    public ArchiveSearchResult Search(HistoryDisk disk)
    {
        var readers = ReadersOf(disk).OrderByDescending(static reader => reader.Section.NewestByBlock[0]);
        var (matches, damagedFiles, rows) = (new ArchivedPage(List), new List<HistoryFile>(), 0L);
        var masker = new ArchivedRowMasker(disk, Marks);
        foreach (var reader in readers.TakeWhile(reader => !IsPastPage(new ListPlace(reader.Section.NewestByBlock[0], default), matches)))
        {
            if (rows > RowsMax) return new ArchiveSearchResult(null, damagedFiles);
            if (!TrySearch(reader, masker, matches)) damagedFiles.Add(reader.File);
            rows += reader.RowsRead;
        }

        return new ArchiveSearchResult(matches.ToList(), damagedFiles);
    }

    /// <summary>
    /// Returns the first rows of a section that pass the list's other filters, but that can't show whether their workflows have the text.
    /// </summary>
    public List<HistoryRow> RowsWithoutValues(RowReader reader, int countMax, ISet<HistoryFile> damagedFiles)
    {
        try
        {
            if (IsPastEnd(new ListPlace(reader.Section.NewestByBlock[0], default)) || !MayMatch(reader)) return [];

            // Looking for rows that lack some headers takes a second pass, which only a search for a header's name pays for.
            var hasValues = reader.HasSearchableValues();
            if (hasValues && !List.Text.Contains(':')) return [];

            // The input and headers of a child workflow aren't searched.
            return
            [
                .. reader.ReadRows(ServedBuckets, Newest, first => IsPastEnd(new ListPlace(first, default)), null)
                    .TakeWhile(row => !IsPastEnd(row.ListPosition))
                    .Where(row => !hasValues || MayLackHeaders(row))
                    .Where(row => !row.Kind.IsChild && MatchesOutline(row) && MatchesDetails(row, row.ReadDetails())).Take(countMax),
            ];
        }
        catch (UnreadableHistoryException)
        {
            damagedFiles.Add(reader.File);
            return [];
        }
    }

    public IEnumerable<RowReader> ReadersOf(HistoryDisk disk)
    {
        var (sections, newest) = (SectionsFor(List), Newest);
        return Files.Where(file => file.File.Table!.Buckets.Overlaps(ServedBuckets))
            .SelectMany(_ => sections, (file, kind) => new RowReader(disk, file, kind))
            .Where(reader =>
                !reader.IsEmpty && reader.Section.Oldest <= newest && reader.Section.LastFinishedMs >= List.Finished.SinceUnixMs);
    }

    protected override ArchiveSearchResult Execute(HistoryDisk disk) => Search(disk);

    private static bool MayListDormant(ListCommand list) =>
        !list.Finished.IsSet && list.Activities != 1 << (int)RunActivity.Running
        && (list.Focus is not { } focus || (focus.Matches(null) && (focus.Concerns & (Concerns.Failed | Concerns.Blocked)) == 0))
        && Enum.GetValues<WorkflowState>().Any(state => !state.IsTerminal() && list.Matches(state));

    private static SectionKind[] FinishedSectionsFor(ListCommand list)
    {
        var concerns = list.Focus?.Concerns ?? Concerns.None;

        // Only unfinished workflows can be paused, active or due, or have a concern other than a failure.
        if (list.Search?.OnlyPaused == true || list.Activities != 0 || list.Due.IsSet) return [];
        if ((concerns & ~(Concerns.Failed | Concerns.RollbackFailed)) != 0) return [];
        var needsFailure = concerns != Concerns.None || list.Focus?.Matches(null) == false
            || (list.Search is { Error.Length: > 0 } search && !search.IsForStrayEffects());
        var states = Enum.GetValues<WorkflowState>().Where(state => state.IsTerminal() && list.Matches(state));
        return
        [
            .. states.Where(state => state != WorkflowState.Succeeded || !needsFailure)
                .Select(static state => state == WorkflowState.Succeeded ? SectionKind.Succeeded : SectionKind.Unsuccessful).Distinct(),
        ];
    }

    private static bool MayLackHeaders(in HistoryRow row) =>
        row.Details.Length >= SearchableValues.LengthMax && SearchableValues.MayLackHeaders(row.ReadDetails().Values ?? "");

    private bool MayMatch(RowReader reader) =>
        reader.Kinds.Any(kind => List.Matches(kind)) && reader.MayHaveLabels(List.Search?.Labels ?? [])
        && (reader.Kinds[0].State != WorkflowState.Succeeded || List.Search?.Error is null or ""
            || reader.MayHaveLabels([LabelFilter.HasErrors]))
        && (List.Focus?.Concerns.HasFlag(Concerns.RollbackFailed) != true || reader.MayHaveLabels([LabelFilter.HasFailedUndos]))
        && (reader.Kinds[0].State.IsTerminal() || MayMatchWaits(reader));

    // The kinds of waits describe only top-level workflows. A run that is due has at least the concerns that it had before.
    private bool MayMatchWaits(RowReader reader)
    {
        var (wanted, firstWakeMs) = (List.Focus?.Concerns ?? Concerns.None, reader.File.Table!.Tickets!.FirstWakeMs);
        if ((List.Activities == 0 && wanted == Concerns.None) || reader.Kinds.Any(kind => kind.IsChild && List.Matches(kind))) return true;
        return reader.ReadWaitKinds().Any(kind =>
            (List.Matches(kind.Activity)
                || (firstWakeMs <= Cluster!.NowMs && List.Matches(kind.IsHeld ? RunActivity.Waiting : RunActivity.Queued)))
            && ((ConcernsAt(kind, firstWakeMs) | ConcernsAt(kind, IdleMark.Never)) & wanted) == wanted);

        Concerns ConcernsAt(WaitKind kind, long wakeMs) => Cluster!.Of(kind, wakeMs, Cluster.WithoutQuorum.IsEmpty, out _);
    }

    private bool TrySearch(RowReader reader, ArchivedRowMasker masker, ArchivedPage matches)
    {
        try
        {
            if (!MayMatch(reader)) return true;

            // A block contains all searchable text except the names.
            var canSkipBlocks = Text is not null && EntryMatches.Count == 0
                && !reader.Kinds.Any(kind => List.Matches(kind) && Text.IsIn(kind.Name));
            var rows = reader.ReadRows(
                ServedBuckets, Newest, first => IsPastPage(new ListPlace(first, default), matches),
                canSkipBlocks ? block => Text!.MayBeIn(block) : null);
            foreach (var row in rows.TakeWhile(row => !IsPastPage(row.ListPosition, matches)))
                AddIfMatch(reader.File, row, masker, matches);
            return true;
        }
        catch (UnreadableHistoryException)
        {
            return false;
        }
    }

    // Returns true if a position is older than the requested time range, or comes after the end of the job.
    private bool IsPastEnd(ListPlace position) => position.Created.PhysicalMs < List.Search?.SinceUnixMs || position > End;

    private bool IsPastPage(ListPlace position, ArchivedPage matches) => IsPastEnd(position) || matches.EndsBefore(position);

    private void AddIfMatch(HistoryFile file, in HistoryRow row, ArchivedRowMasker masker, ArchivedPage matches)
    {
        var activity = ActivityOf(row);
        if (!MatchesOutline(row) || !matches.HasRoomFor(new DuePlace(activity.DueMs, row.ListPosition))) return;
        var text = EntryMatches.Contains(row.ListPosition) ? null : Text;
        if (text is not null && !text.IsIn(row.Kind.Name) && !text.MayBeIn(row.Details.Span)) return;
        var details = row.ReadDetails();
        if (!MatchesDetails(row, details)) return;
        var (key, labels) = (details.Brief?.Key ?? "", details.Facts?.Labels ?? []);
        if (text?.Matches(row.Kind.Name, key, labels, details.Brief?.Input ?? "", details.Values ?? "") == false) return;

        // Only a row that matches as it is stored pays for masking. It must then match again without its hidden text.
        var usesText = List.WithDetails || Text is not null || List.Search?.Error.Length > 0;
        if (usesText && masker.Hide(file, row, details) is var masked && !ReferenceEquals(masked, details))
        {
            details = masked;
            if (!MatchesDetails(row, details)) return;
            if (Text?.Matches(row.Kind.Name, key, labels, details.Brief?.Input ?? "", details.Values ?? "") == false) return;
        }

        matches.Add(new WorkflowSummary(
            row.ListPosition, row.Kind.Name, row.Kind.State, details.Tasks, details.FinishedTasks, details.FailedTasks, row.FinishedMs)
        {
            Facts = details.Facts,

            // A negative `MergedSinceUnixMs` means that the list doesn't ask about work that was duplicated during a partition.
            Merges = List.MergedSinceUnixMs >= 0 ? details.Merges : null,
            Details = List.WithDetails ? DetailsOf(row, details) : null,
            Brief = RunBrief.Of(activity.Activity, activity.DueMs, key, List.WithDetails ? details.Brief?.Input ?? "" : ""),
        });
    }

    // If the workflow has finished, all of its generated helper tasks have finished too.
    private RunDetails DetailsOf(in HistoryRow row, RowDetails details) =>
        new(ConcernsOf(row, details), details.Failure, details.Waiting?.Waits ?? [], details.Waiting?.WaitCount ?? 0, details.HasUndos)
        {
            Added = new AddedTaskCount(details.AddedTaskCount, details.Waiting?.FinishedAddedTasks ?? details.AddedTaskCount),
            Retry = ActivityOf(row).Activity == RunActivity.Retrying ? details.Waiting!.Retry : null,
        };

    private DueActivity ActivityOf(in HistoryRow row) => row.Dormant?.At(Cluster!.NowMs) ?? default;

    private Concerns ConcernsOf(in HistoryRow row, RowDetails details) => details.Waiting is { } waiting
        ? Cluster!.Of(waiting.Kind, row.Dormant!.WakeMs, row.Bucket)
        : ConcernFinder.OfState(row.Kind.State, details.Facts);

    private bool MatchesOutline(in HistoryRow row) =>
        row.ListPosition > List.After && List.Matches(row.Kind) && List.Matches(row.ListPosition) && List.Finished.Matches(row.FinishedMs)
        && (row.Dormant is null || (ActivityOf(row) is var (activity, dueMs) && List.Matches(activity) && List.Due.Matches(dueMs)));

    private bool MatchesDetails(in HistoryRow row, RowDetails details) =>
        List.MatchesKey(row.ListPosition.Id, details.Brief?.Key ?? "")
        && (List.MergedSinceUnixMs < 0 || details.Merges?.LatestUnixMs >= List.MergedSinceUnixMs)
        && (List.Focus is not { } focus
            || (focus.Matches(details.Failure) && (ConcernsOf(row, details) & focus.Concerns) == focus.Concerns))
        && (List.Search is not { } search || (search.Matches(details.Facts)
            && (search.Error.Length == 0 || details.Errors.Any(error => search.MatchesError(error.Code, error.Message)))));
}

/// <summary>The matching workflows in list order, or null if the search gave up, and the files that couldn't be read.</summary>
internal sealed record ArchiveSearchResult(IReadOnlyList<WorkflowSummary>? Workflows, IReadOnlyList<HistoryFile> DamagedFiles);
