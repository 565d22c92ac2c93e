using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// A background I/O job that reads the tickets of the <paramref name="Buckets"/> up to a time, and selects the runs to wake next. Runs in
/// the buckets <paramref name="WithoutQuorum"/> may not be able to start, so they get queues of their own.
/// </summary>
internal sealed record FindDueRunsJob(
    IReadOnlyList<FileSnapshot> Files, BucketSet Buckets, BucketSet WithoutQuorum, long UntilMs, int CountMax) : HistoryJob<DueRuns>
{
    public override HistoryLane Lane => HistoryLane.Timers;

    protected override DueRuns Execute(HistoryDisk disk)
    {
        var (selection, damaged) = (new DueRunSelection(CountMax), new List<HistoryFile>());
        var readers = Files.Select(file => new TicketReader(disk, file)).ToList();

        // Merges the files by time. Damaged files come last, so that runs that can't be read keep no others from being selected.
        var heads = new PriorityQueue<(IEnumerator<DueRun> Runs, int Index), (bool IsDamaged, long WakeMs, int Index)>();
        for (var index = 0; index < readers.Count; index++) Advance(RunsOf(readers[index]).GetEnumerator(), index);
        while (heads.TryDequeue(out var head, out _))
        {
            selection.Add(head.Runs.Current);
            Advance(head.Runs, head.Index);
        }

        return new DueRuns(selection.ToList(), selection.IsPartial, readers.Sum(static reader => (long)reader.TicketsRead), damaged);

        void Advance(IEnumerator<DueRun> runs, int index)
        {
            try
            {
                if (runs.MoveNext()) heads.Enqueue((runs, index), (Files[index].WasDamaged, runs.Current.WakeMs, index));
            }
            catch (UnreadableHistoryException)
            {
                damaged.Add(Files[index].File);
            }
        }
    }

    private static ulong QueueOf(WaitKind kind) => StableHash.Of(
        kind.Namespace, StableHash.Of(kind.Need?.Tool ?? "", StableHash.Of(kind.Need?.Capabilities ?? "", (ulong)kind.Priority)));

    private IEnumerable<DueRun> RunsOf(TicketReader reader)
    {
        ulong[]? queues = null;
        foreach (var ticket in reader.Read(Buckets, UntilMs))
        {
            queues ??= [.. reader.Kinds.Select(QueueOf)];
            var lane = new WakeLane(WithoutQuorum.Contains(ticket.Bucket) ? ~queues[ticket.Kind] : queues[ticket.Kind], ticket.KeyHash);
            yield return new DueRun(
                new ArchiveAddress(ticket.Bucket, reader.File, ticket.Ordinal), ticket.WakeMs, lane, reader.Kinds[ticket.Kind].Priority,
                ticket.MemoryBytes);
        }
    }
}

/// <summary>The result of a <see cref="FindDueRunsJob"/>.</summary>
/// <param name="Runs">The selected runs, in the order in which they should wake.</param>
/// <param name="IsPartial">True if more runs are due by the job's time.</param>
/// <param name="TicketsRead">The number of tickets that the job has read.</param>
/// <param name="DamagedFiles">The files whose tickets couldn't all be read.</param>
internal sealed record DueRuns(List<DueRun> Runs, bool IsPartial, long TicketsRead, IReadOnlyList<HistoryFile> DamagedFiles);
