using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers.Replay;
using Swim.Simulation.Nodes;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

public sealed class ReplayMatchesMemoryTests
{
    private static readonly HlcTimestamp Stamp = HlcTimestamp.From(1, 0);

    private readonly Bucket _held = new(0);
    private readonly Bucket _replayed = new(0);

    [Theory, InlineData(CellKind.Trace), InlineData(CellKind.Tombstone)]
    internal void A_lost_cell_is_reported(CellKind kind)
    {
        _held.Merge(CellOf(kind));
        AssertDifference("replay loses the cell");
    }

    [Theory, InlineData(CellKind.Trace), InlineData(CellKind.Tombstone)]
    internal void An_extra_cell_is_reported(CellKind kind)
    {
        _replayed.Merge(CellOf(kind));
        AssertDifference("not in memory");
    }

    [Fact]
    public void A_lost_quarantined_cell_is_reported()
    {
        _held.Tombstones.Quarantine([CellOf(CellKind.Trace)]);
        AssertDifference("quarantined");
    }

    [Fact]
    public void A_different_context_is_reported()
    {
        _replayed.Context.Add(new Dot(7, 1));
        AssertDifference("context");
    }

    [Fact]
    public void A_different_low_water_mark_is_reported()
    {
        _held.Tombstones.RaiseLowWaterMark(Stamp);
        AssertDifference("low-water mark");
    }

    private static Cell CellOf(CellKind kind) =>
        new(new CellKey(new WorkflowId(0, 1), kind, default), Stamp, new NodeId(9), new Dot(7, 1), new byte[] { 1 });

    private void AssertDifference(string expected) =>
        Assert.Contains(expected, BucketComparison.FindDifference(_held, _replayed, new ArchiveCopies()), StringComparison.Ordinal);
}
