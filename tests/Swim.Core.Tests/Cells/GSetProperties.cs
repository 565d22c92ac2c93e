using FsCheck.Xunit;
using Swim.Core.State;
using Swim.Core.Tests.Crdt;
using Xunit;

namespace Swim.Core.Tests.Cells;

[Properties(Arbitrary = [typeof(Histories)], MaxTest = 200, EndSize = 60, QuietOnSuccess = true)]
[Trait("Speed", "Slow")]
[Trait("Kind", "Law")]
public sealed class GSetProperties() : LatticeLaws(CellLattice.Of(Write).Untyped())
{
    [Property]
    public bool It_has_each_element_that_was_added_once(History history)
    {
        var adds = history.Steps.Select(Write).ToList();
        return CellLattice.Merged(adds).Cells.Select(static cell => cell.Key)
            .SequenceEqual(adds.Select(add => add.Key).Distinct().Order());
    }

    private static Cell Write(Step step, int index) => CellLattice.CellOf(
        step, index, CellKind.Duplicate, new Subkey((ulong)step.Choice % History.Elements), RunPayloads.Encode(new DuplicateValue(1, 2)));
}
