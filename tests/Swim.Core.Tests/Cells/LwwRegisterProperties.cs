using FsCheck.Xunit;
using Swim.Core.State;
using Swim.Core.Tests.Crdt;
using Xunit;

namespace Swim.Core.Tests.Cells;

[Properties(Arbitrary = [typeof(Histories)], MaxTest = 200, EndSize = 60, QuietOnSuccess = true)]
[Trait("Speed", "Slow")]
[Trait("Kind", "Law")]
public sealed class LwwRegisterProperties() : LatticeLaws(CellLattice.Of(Write).Untyped())
{
    [Property]
    public bool The_latest_timestamp_wins_then_the_higher_node_then_the_higher_dot(History history)
    {
        var writes = history.Steps.Select(Write).ToList();
        var latest = writes.MaxBy(static write => (write.Timestamp, write.Node, write.Dot));
        return CellLattice.Merged(writes).Cells.SingleOrDefault()?.Dot == latest?.Dot;
    }

    private static Cell Write(Step step, int index) =>
        CellLattice.CellOf(step, index, CellKind.Phase, default, CellPayloads.Encode((WorkflowPhase)(step.Choice % 3)));
}
