using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// A view of this node's replica of a workflow method run, with the values that consensus compares: the highest Paxos term, the journal's
/// head (its last entry) and the writes seen. A <c>Dot</c> identifies a write by its writer and sequence number. Several runs can be
/// submitted with the same key, and are then rivals. Until one of them has a committed entry, they are treated as one run, so that only one
/// can start.
/// </summary>
internal readonly struct RunReplica(WorkflowCells root)
{
    private readonly WorkflowCells[] _contenders = root.HasCommittedEntry
        ? [root]
        : [root, .. root.Rivals.Where(static rival => rival.Method is not null)];

    public Term Term => _contenders.Max(static contender => contender.Method!.Chain.Term);

    public EntryRank Head => _contenders.Max(HeadOf);

    public bool HasRivals => _contenders.Length > 1;

    /// <summary>True if a rival has a higher head than this run. That head may be committed, so only the rival may continue.</summary>
    public bool IsOutranked =>
        !HeadOf(root)
            .IsAtLeast(_contenders.Max(static contender => contender.IsOpen || contender.HasCommittedEntry ? HeadOf(contender) : default));

    public static Term TermOf(WorkflowCells run) => run.HasCommittedEntry ? run.Method!.Chain.Term : new RunReplica(run).Term;

    public static void WriteDots(ref MessagePackWriter writer, IReadOnlyList<Dot> writes) => writer.WritePairs(writes,
        static (ref to, write) =>
    {
        to.Write(write.Writer);
        to.Write(write.Seq);
    });

    public static List<Dot> ReadDots(ref MessagePackReader reader) =>
        reader.ReadPairs(static (ref from) => new Dot(from.ReadUInt64(), from.ReadUInt64()));

    /// <summary>
    /// Returns, for each writer of the run, the last write that this node has seen. Sequence numbers count per bucket, so the result also
    /// covers the run's children. Other nodes' writes that follow a missing sequence number are left out, because repair may never close
    /// that gap.
    /// </summary>
    public List<Dot> SeenWrites(ulong localWriter)
    {
        var seen = root.OwningBucket!.Context;
        var writers = new SortedSet<ulong> { localWriter };
        foreach (var contender in _contenders)
        {
            foreach (var write in contender.LastWrites) writers.Add(write.Writer);
        }

        return [.. writers.Select(writer => new Dot(writer, writer == localWriter ? seen.Highest(writer) : seen.SeenUpTo(writer)))];
    }

    /// <summary>
    /// Returns true if this replica's head is at least <c>head</c>, and it has seen each of these writes and all earlier writes of the same
    /// writer.
    /// </summary>
    public bool Covers(EntryRank head, IReadOnlyList<Dot> writes)
    {
        var seen = root.OwningBucket!.Context;
        return Head.IsAtLeast(head) && writes.All(write => write.Seq <= seen.SeenUpTo(write.Writer));
    }

    private static EntryRank HeadOf(WorkflowCells run) => run.Method!.Chain.Head?.Rank ?? default;
}
