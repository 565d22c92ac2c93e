using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A background I/O job that counts a namespace's archived top-level workflows, by reading the summary rows of history files. It counts
/// only <c>ServedBuckets</c>, the buckets for which this node answers. Each file gets an empty tally like <c>Total</c>.
/// </summary>
internal sealed record ArchiveCountJob(
    OverviewCommand Command, BucketSet ServedBuckets, IReadOnlyList<FileSnapshot> Files, DeclaredMarks Marks, OverviewTally Total)
    : HistoryJob<ArchiveCountResult>
{
    public override HistoryLane Lane => HistoryLane.Searches;

    /// <inheritdoc cref="ArchiveSearchJob.Cluster"/>
    public DormantConcernFinder? Cluster { get; init; }

    private string Namespace => Command.Namespace;

    protected override ArchiveCountResult Execute(HistoryDisk disk)
    {
        var (rows, masker, tallies) = (0L, new ArchivedRowMasker(disk, Marks), new List<FileTally>());
        foreach (var file in Files)
        {
            if (rows > ArchiveSearchJob.RowsMax) return new ArchiveCountResult(null, tallies);
            var tally = Total.CreateEmpty();
            if (Count(disk, file, masker, tally) is var (read, untilMs))
            {
                rows += read;
                tallies.Add(new FileTally(file, tally) { Cluster = file.File.IsDormant ? Cluster : null, UntilMs = untilMs });
            }
            // An unreadable file is skipped, because an incomplete overview is more useful than none. Counts by label must be exact.
            else if (Command.Labels is not null)
            {
                return new ArchiveCountResult(null, tallies);
            }
        }

        return new ArchiveCountResult(rows, tallies);
    }

    // Returns the number of rows read and the value of `FileTally.UntilMs`, or null if the file is unreadable.
    private (int Rows, long UntilMs)? Count(HistoryDisk disk, FileSnapshot file, ArchivedRowMasker masker, OverviewTally tally)
    {
        if (!file.File.Table!.Buckets.Overlaps(ServedBuckets)) return (0, long.MaxValue);
        var (failures, successes) = (new RowReader(disk, file, SectionKind.Unsuccessful), new RowReader(disk, file, SectionKind.Succeeded));
        try
        {
            if (file.File.IsDormant)
            {
                return tally.Labels is null
                    ? CountDormant(new TicketReader(disk, file), tally)
                    : CountDormantByLabel(new RowReader(disk, file, SectionKind.Open), tally.Labels);
            }

            var rows = tally.Labels is { } labels
                ? CountByLabel(failures, labels) + CountByLabel(successes, labels)
                : Count(failures, masker, tally, isFailureSection: true) + Count(successes, masker, tally, isFailureSection: false);
            return (rows, long.MaxValue);
        }
        catch (UnreadableHistoryException)
        {
            return null;
        }
    }

    private int CountByLabel(RowReader reader, LabelTally tally)
    {
        if (reader.IsEmpty || !reader.MayHaveLabels([Command.Labels!.Label])) return 0;
        foreach (var row in TopLevelRows(reader)) tally.AddFinished(row.Kind.State, row.FinishedMs, row.ReadDetails().Facts);
        return reader.RowsRead;
    }

    private (int Rows, long UntilMs) CountDormantByLabel(RowReader reader, LabelTally tally)
    {
        var (nowMs, untilMs) = (Cluster!.NowMs, long.MaxValue);
        foreach (var row in reader.MayHaveLabels([Command.Labels!.Label]) ? TopLevelRows(reader) : [])
        {
            var (details, dormant) = (row.ReadDetails(), row.Dormant!);
            tally.AddOpen(row.ListPosition, row.Kind.State, dormant.At(nowMs).Activity, details.Facts, details.FinishedTasks);
            if (dormant.WakeMs > nowMs) untilMs = Math.Min(untilMs, dormant.WakeMs);
        }

        return (reader.RowsRead, untilMs);
    }

    // Reading a ticket takes about a tenth of the time of a row.
    private (int Rows, long UntilMs) CountDormant(TicketReader reader, OverviewTally tally)
    {
        var (nowMs, untilMs) = (Cluster!.NowMs, long.MaxValue);
        var open = new RunSummary(Namespace, "", WorkflowState.Running, WorkflowState.Running, 0, 0, 0, 0);
        Action<WaitingTasks> onWaiting = tally.AddWaiting;
        foreach (var other in reader.Kinds.Where(kind => kind.Namespace != Namespace)) tally.AddNamespace(other.Namespace);
        foreach (var ticket in reader.Read(ServedBuckets).Where(ticket => reader.Kinds[ticket.Kind].Namespace == Namespace))
        {
            var kind = reader.Kinds[ticket.Kind];
            var activity = ticket.WakeMs > nowMs ? kind.Activity : kind.IsHeld ? RunActivity.Waiting : RunActivity.Queued;
            tally.Add(ticket.CreatedMs, open, null, Cluster.Of(kind, ticket.WakeMs, ticket.Bucket, onWaiting), activity);
            untilMs = Math.Min(untilMs, DormantConcernFinder.NextChangeMs(ticket.WakeMs, nowMs));
        }

        return (reader.TicketsRead / 10, untilMs);
    }

    private IEnumerable<HistoryRow> TopLevelRows(RowReader reader) =>
        reader.ReadRows(ServedBuckets).Where(row => row.Kind.Namespace == Namespace && !row.Kind.IsChild);

    // Returns the number of rows read. Unsuccessful workflows count for as long as they are retained, and successes only while they are
    // recent. A row's kind is its namespace, name and state.
    private int Count(RowReader reader, ArchivedRowMasker masker, OverviewTally tally, bool isFailureSection)
    {
        if (reader.IsEmpty) return 0;
        var namespaces = reader.Kinds.Select(static kind => kind.Namespace).ToHashSet();
        foreach (var other in namespaces.Where(name => name != Namespace)) tally.AddNamespace(other);
        if (!namespaces.Contains(Namespace) || (!isFailureSection && !tally.IsRecent(reader.Section.LastFinishedMs))) return 0;
        foreach (var row in TopLevelRows(reader))
        {
            // A finished workflow has the same state as its outcome and for display. The three task counts are 0, because the tally doesn't
            // use them.
            var summary = new RunSummary(Namespace, row.Kind.Name, row.Kind.State, row.Kind.State, 0, 0, 0, row.FinishedMs)
            {
                DelayEndMs = DelayEndOf(row, tally),
            };
            var details = isFailureSection ? row.ReadDetails() : null;
            if (details?.Failure is { } failure && tally.WouldShow(failure, row.FinishedMs))
                details = masker.Hide(reader.File, row, details);
            var concerns = ConcernFinder.OfState(row.Kind.State, details?.Facts);
            tally.Add(row.ListPosition.Created.PhysicalMs, summary, details?.Failure, concerns);
        }

        return reader.RowsRead;
    }

    // The overview's time series shows a delayed job as scheduled until its delay ends. That matters only if the job was still open at the
    // end of an interval. Most workflows finish in the interval in which they were submitted, so their details needn't be decoded.
    private static long DelayEndOf(in HistoryRow row, OverviewTally tally)
    {
        var createdMs = row.ListPosition.Created.PhysicalMs;
        return tally.WasOpen(createdMs, row.FinishedMs) ? createdMs + row.ReadDetails().DelayMs : 0;
    }
}

/// <summary>The number of rows that were read, or null if the job gave up, and the tallies of the files that it has counted.</summary>
internal sealed record ArchiveCountResult(long? Rows, IReadOnlyList<FileTally> Tallies);
