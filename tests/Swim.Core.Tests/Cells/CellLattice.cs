using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Crdt;

namespace Swim.Core.Tests.Cells;

/// <summary>Cells as the laws see them: merged by a bucket, and written as they go over the wire.</summary>
internal static class CellLattice
{
    public const int Number = 3;

    public static readonly WorkflowId Workflow = new((ulong)Number << 52, 1);

    public static Lattice<IReadOnlyList<Cell>> Of(Func<Step, int, Cell> write) => new(
        static () => [],
        static (left, right) => [.. Merged(left.Concat(right)).CellsAndTombstones],
        (state, step, index) => ([.. Merged(state.Append(write(step, index))).CellsAndTombstones], [write(step, index)]),
        static state =>
            Encoding.Of((ref MessagePackWriter writer) => DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(Number, state, null))),
        static bytes => Encoding.Read(bytes, static (ref MessagePackReader reader) => DeltaFrameCodec.Read(ref reader).Cells),
        static (left, right) => left.Count == right.Count && left.Zip(right).All(static pair => pair.First.SameAs(pair.Second)));

    public static Bucket Merged(IEnumerable<Cell> cells)
    {
        var bucket = new Bucket(Number);
        foreach (var cell in cells) bucket.Merge(cell);
        return bucket;
    }

    public static Dot DotOf(Step step, int index) => new((ulong)step.Replica + 1, (ulong)index + 1);

    // Few timestamps, and two nodes for three replicas, so that ties reach the dot.
    public static Cell CellOf(Step step, int index, CellKind kind, Subkey subkey, byte[] payload) => new(
        new CellKey(Workflow, kind, subkey), HlcTimestamp.From(1_000 + (step.Choice / 3), 0), new NodeId(((ulong)step.Replica / 2) + 1),
        DotOf(step, index), payload);
}
