using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

/// <summary>What this node has of a run. Until the run has begun, its rivals for the key count as part of it, so that only one begins.</summary>
internal readonly struct RunCopy(WorkflowCells root)
{
    private readonly WorkflowCells[] _contenders = root.HasFirmEntry
        ? [root]
        : [root, .. root.Rivals.Where(static rival => rival.Method is not null)];

    public Term Term => _contenders.Max(static one => one.Method!.Chain.Term);

    public EntryRank Head => _contenders.Max(HeadOf);

    public bool HasRivals => _contenders.Length > 1;

    /// <summary>True if a rival has the head. That may be firm, so only the rival may go on.</summary>
    public bool IsOutranked => !HeadOf(root).IsAtLeast(_contenders.Max(static one => one.IsOpen || one.HasFirmEntry ? HeadOf(one) : default));

    public static Term TermOf(WorkflowCells run) => run.HasFirmEntry ? run.Method!.Chain.Term : new RunCopy(run).Term;

    public static void Write(ref MessagePackWriter writer, IReadOnlyList<Dot> writes) => writer.WritePairs(writes, static (ref to, write) =>
    {
        to.Write(write.Writer);
        to.Write(write.Seq);
    });

    public static List<Dot> ReadWrites(ref MessagePackReader reader) =>
        reader.ReadPairs(static (ref from) => new Dot(from.ReadUInt64(), from.ReadUInt64()));

    /// <summary>
    /// Returns how far this node has seen each writer of the run. That is counted in the whole bucket, and so covers the children. Writes
    /// of other nodes beyond a gap are left out, because repair may never close that gap.
    /// </summary>
    public List<Dot> Writes(ulong ownWriter)
    {
        var seen = root.Home!.Context;
        var writers = new SortedSet<ulong> { ownWriter };
        foreach (var contender in _contenders)
        {
            foreach (var write in contender.LastWrites) writers.Add(write.Writer);
        }

        return [.. writers.Select(writer => new Dot(writer, writer == ownWriter ? seen.Highest(writer) : seen.SeenUpTo(writer)))];
    }

    public bool Has(EntryRank head, IReadOnlyList<Dot> writes)
    {
        var seen = root.Home!.Context;
        return Head.IsAtLeast(head) && writes.All(write => write.Seq <= seen.SeenUpTo(write.Writer));
    }

    private static EntryRank HeadOf(WorkflowCells run) => run.Method!.Chain.Head?.Rank ?? default;
}
