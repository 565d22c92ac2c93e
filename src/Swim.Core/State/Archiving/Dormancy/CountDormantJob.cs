using Swim.Core.Api;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>A background I/O job that groups the dormant runs of the <paramref name="Buckets"/>, with one result for each file.</summary>
internal sealed record CountDormantJob(IReadOnlyList<FileSnapshot> Files, BucketSet Buckets, BucketSet WithoutQuorum, long NowMs)
    : HistoryJob<List<DormantFileCounts>>
{
    public override HistoryLane Lane => HistoryLane.Searches;

    protected override List<DormantFileCounts> Execute(HistoryDisk disk) => [.. Files.Select(file => Count(disk, file))];

    private DormantFileCounts Count(HistoryDisk disk, FileSnapshot file)
    {
        var (reader, untilMs) = (new TicketReader(disk, file), long.MaxValue);
        var groups = new OrderedDictionary<(int Kind, bool IsDue, bool IsOverdue, bool HasQuorum), (int Count, long WakeMs)>();
        try
        {
            foreach (var ticket in reader.Read(Buckets))
            {
                var changeMs = DormantConcernFinder.NextChangeMs(ticket.WakeMs, NowMs);
                var key = (ticket.Kind, ticket.WakeMs <= NowMs, changeMs == long.MaxValue, !WithoutQuorum.Contains(ticket.Bucket));
                groups[key] = groups.TryGetValue(key, out var known) ? (known.Count + 1, known.WakeMs) : (1, ticket.WakeMs);
                untilMs = Math.Min(untilMs, changeMs);
            }

            var counts = groups.Select(
                group => new DormantGroup(reader.Kinds[group.Key.Kind], group.Value.Count, group.Value.WakeMs, group.Key.HasQuorum));
            return new DormantFileCounts(file, [.. counts], untilMs);
        }
        catch (UnreadableHistoryException)
        {
            return new DormantFileCounts(file, [], long.MaxValue) { IsDamaged = true };
        }
    }
}

/// <summary>Dormant runs that count alike. <paramref name="WakeMs"/> is the earliest of their wake-up times.</summary>
internal readonly record struct DormantGroup(WaitKind Kind, int Count, long WakeMs, bool HasQuorum);

/// <summary>The groups of one file, which are valid until <paramref name="UntilMs"/> unless an entry dies.</summary>
internal sealed record DormantFileCounts(FileSnapshot Snapshot, IReadOnlyList<DormantGroup> Groups, long UntilMs)
{
    public bool IsDamaged { get; init; }
}
