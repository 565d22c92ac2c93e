using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class QuarantinedUseTableTests
{
    private static readonly WorkflowId Early = new(1, 1), Late = new(2, 1);
    private static readonly HlcTimestamp First = HlcTimestamp.From(1_000, 0), Second = HlcTimestamp.From(2_000, 0);

    private readonly QuarantinedUseTable _table = new();

    [Fact]
    public void An_entry_is_kept_for_at_least_one_generation_and_at_most_two()
    {
        _table.Add(Early, First);
        Tick(QuarantinedUseTable.TicksPerGeneration - 1);
        _table.Add(Late, First);

        Tick(QuarantinedUseTable.TicksPerGeneration);
        Assert.All([Early, Late], id => Assert.Equal(First, _table.Find(id)));
        Tick(1);
        Assert.All([Early, Late], id => Assert.Null(_table.Find(id)));
    }

    [Fact]
    public void The_latest_use_of_an_ID_is_found()
    {
        _table.Add(Early, First);
        Tick(QuarantinedUseTable.TicksPerGeneration);

        _table.Add(Early, Second);

        Assert.Equal(Second, _table.Find(Early));
    }

    private void Tick(int count)
    {
        for (var tick = 0; tick < count; tick++) _table.OnTick();
    }
}
