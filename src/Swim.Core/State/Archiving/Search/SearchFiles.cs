using Swim.Core.Api;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing.Search;

/// <summary>
/// A background job that finds one page of archived workflows for a list, plus one more workflow to show whether further pages exist. It
/// reads the sections of the history files newest first, and skips those whose times, buckets, kinds or labels rule out a match.
/// </summary>
internal sealed record SearchFiles(ListCommand List, BucketSet Served, IReadOnlyList<FileSnapshot> Files) : HistoryJob<Searched>
{
    /// <summary>A job gives up after this many rows, which take about as long to read as a list's timeout.</summary>
    public const int RowsMax = 6_000_000;

    public override HistoryLane Lane => HistoryLane.Searches;

    /// <summary>
    /// Returns the kinds of sections that can contain a match. There are none if the list asks only for unfinished workflows.
    /// </summary>
    public static SectionKind[] SectionsFor(ListCommand list)
    {
        var concerns = list.Focus?.Concerns ?? Concerns.None;
        if (list.Search?.OnlyPaused == true || list.Activities != 0 || list.Due.IsSet || (concerns & ~Concerns.Failed) != 0) return [];
        var needsFailure = concerns != Concerns.None || list.Search?.Error.Length > 0 || list.Focus?.Admits(null) == false;
        var states = Enum.GetValues<WorkflowState>().Where(state => state.IsTerminal() && list.Admits(state));
        return
        [
            .. states.Where(state => state != WorkflowState.Succeeded || !needsFailure)
                .Select(static state => state == WorkflowState.Succeeded ? SectionKind.Succeeded : SectionKind.Unsuccessful).Distinct(),
        ];
    }

    protected override Searched Work(HistoryDisk disk)
    {
        var untilMs = List.Search?.UntilUnixMs ?? 0;
        var newest = untilMs > 0 && untilMs <= List.After.Created.PhysicalMs ? HlcTimestamp.From(untilMs, 0) : List.After.Created;
        var readers = Files.Where(file => file.File.Table!.Buckets.Overlaps(Served))
            .SelectMany(_ => SectionsFor(List), (file, kind) => new RowReader(disk, file, kind))
            .Where(reader => !reader.IsEmpty && reader.Section.Oldest <= newest && reader.Section.LastEndMs >= List.Finished.SinceUnixMs)
            .OrderByDescending(static reader => reader.Section.Newest[0]);
        var (found, damaged, rows) = (new SortedList<ListPlace, WorkflowSummary>(), new List<HistoryFile>(), 0L);
        foreach (var reader in readers.TakeWhile(reader => !IsBehindPage(new ListPlace(reader.Section.Newest[0], default), found)))
        {
            if (rows > RowsMax) return new Searched(null, damaged);
            if (!TrySearch(reader, newest, found)) damaged.Add(reader.File);
            rows += reader.RowsRead;
        }

        return new Searched([.. found.Values], damaged);
    }

    private bool TrySearch(RowReader reader, HlcTimestamp newest, SortedList<ListPlace, WorkflowSummary> found)
    {
        try
        {
            if (!reader.Kinds.Any(kind => List.Admits(kind)) || !reader.MayHaveLabels(List.Search?.Labels ?? [])) return true;
            foreach (var row in reader.Rows(Served, newest).TakeWhile(row => !IsBehindPage(row.Place, found))) Take(row, found);
            return true;
        }
        catch (UnreadableHistoryException)
        {
            return false;
        }
    }

    // Returns true if a position is older than the requested time range, or comes after a page that is already full.
    private bool IsBehindPage(ListPlace place, SortedList<ListPlace, WorkflowSummary> found) =>
        place.Created.PhysicalMs < List.Search?.SinceUnixMs || (found.Count > List.Limit && place > found.GetKeyAtIndex(List.Limit));

    private void Take(in HistoryRow row, SortedList<ListPlace, WorkflowSummary> found)
    {
        if (row.Place <= List.After || !List.Admits(row.Kind) || !List.Admits(row.Place) || !List.Finished.Admits(row.FinishedMs)) return;
        var (details, concerns) = (row.ReadDetails(), ConcernFinder.OfEnd(row.Kind.State));
        if (!Admits(details, concerns) || !List.AdmitsKey(row.Place.Id, details.Brief?.Key ?? "")) return;
        var added = new AddedCount(details.Added, details.Added);
        found[row.Place] = new WorkflowSummary(
            row.Place, row.Kind.Name, row.Kind.State, details.Tasks, details.Ended, details.Failed, row.FinishedMs)
        {
            Facts = details.Facts,
            Merges = List.MergedSinceUnixMs >= 0 ? details.Merges : null,
            Details = List.WithDetails ? new RunDetails(concerns, details.Failure, [], 0, details.HasUndos) { Added = added } : null,
            Brief = List.WithDetails ? details.Brief : RunBrief.Of(RunActivity.None, 0, details.Brief?.Key ?? "", ""),
        };
        if (found.Count > List.Limit + 1) found.RemoveAt(List.Limit + 1);
    }

    private bool Admits(RowDetails details, Concerns concerns) =>
        (List.MergedSinceUnixMs < 0 || details.Merges?.LatestUnixMs >= List.MergedSinceUnixMs)
        && (List.Focus is not { } focus || (focus.Admits(details.Failure) && (concerns & focus.Concerns) == focus.Concerns))
        && (List.Search is not { } search || (search.Admits(details.Facts)
            && (search.Error.Length == 0 || details.Errors.Any(error => search.IsError(error.Code, error.Message)))));
}

/// <summary>The matching workflows in list order, or null if the search gave up, and the files that couldn't be read.</summary>
internal sealed record Searched(IReadOnlyList<WorkflowSummary>? Workflows, IReadOnlyList<HistoryFile> Damaged);
