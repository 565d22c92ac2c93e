using Swim.Core.Contract;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>Three elements run one after another, and the undo of the second fails.</summary>
public sealed class FailedUndoTests
{
    [Theory]
    [InlineData("together", "c", 1)]
    [InlineData("each", "a c", 0)]
    public void A_failed_undo_holds_back_earlier_elements_only_if_they_roll_back_together(string mode, string refunded, int owed)
    {
        var cluster = new FlowCluster();
        cluster.Submit($$"""
            {tasks: [{id: all, foreach: [a, bad, c], rollback: {{mode}}, tasks: [
              {id: charge, after(100, paid), concurrency: account, compensate: {echo($ITEM), retry: {max_attempts: 1} } }]}]}
            """).End();

        Assert.IsType<Operated>(cluster.Nodes.Ask(1, new RollbackCommand("default", cluster.Id)));

        var rollback = cluster.End().Facts!.Rollback!;
        Assert.Equal(refunded, string.Join(' ', cluster.Values.Skip(3).Where(static value => value != "bad").Order()));
        Assert.Equal((1, owed), (rollback.Failed, rollback.Owed));
    }
}
