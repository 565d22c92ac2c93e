using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>The effects of the elements that a completion rule doesn't need.</summary>
public sealed class RaceTests
{
    // Each element holds a room and pays for it at once, and is confirmed after its own time.
    private const string Booking = """
        {tasks: [{id: hotels, foreach: [3000, 1000, 9000], complete: RULE, rollback: together, tasks: [
          {id: hold, echo(1), compensate: {echo([release, $ITEM])}},
          {id: pay, depends_on: [hold], echo(2), compensate: {echo([refund, $ITEM])}},
          {id: confirm, depends_on: [pay], after($ITEM, 3)}]}]}
        """;

    private readonly List<(string Act, string Of)> _undone = [];

    [Theory, InlineData(1, "first", "3000 9000"), InlineData(3, "first", "3000 9000"), InlineData(1, "{at_least: 2}", "9000")]
    [InlineData(1, "all", "")]
    public void The_losers_are_compensated_in_reverse_order(int nodes, string rule, string losers)
    {
        var cluster = Start(nodes);
        Raise(cluster);
        var id = Submit(cluster, rule);

        cluster.RunFor(15_000);

        Assert.Equal(WorkflowState.Succeeded, View(cluster, id).State);
        Assert.Equal(losers, string.Join(' ', _undone.Select(static undo => undo.Of).Distinct().Order()));
        foreach (var acts in _undone.GroupBy(static undo => undo.Of, static undo => undo.Act)) Assert.Equal(["refund", "release"], acts);
    }

    [Fact]
    public void A_later_rollback_compensates_only_the_winner()
    {
        var cluster = Start(1);
        Raise(cluster);
        var id = Submit(cluster, "first");
        cluster.RunFor(5_000);
        _undone.Clear();

        Assert.IsType<Operated>(cluster.Ask(1, new RollbackCommand("default", id)));
        cluster.RunFor(5_000);

        Assert.Equal([("refund", "1000"), ("release", "1000")], _undone);
        Assert.Equal(6, View(cluster, id).Facts!.Rollback!.Effects.Count);
    }

    [Fact]
    public void A_run_that_has_started_below_level_7_keeps_its_losers()
    {
        var cluster = Start(1);
        var id = Submit(cluster, "{at_least: 2}");
        cluster.RunFor(100);
        Raise(cluster);

        cluster.RunFor(15_000);

        Assert.Equal(WorkflowState.Succeeded, View(cluster, id).State);
        Assert.Empty(_undone);
    }

    private static void Raise(KernelCluster cluster)
    {
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        cluster.RunFor(1_000);
    }

    private static WorkflowId Submit(KernelCluster cluster, string rule)
    {
        var document = Loose.Json(Booking.Replace("RULE", rule, StringComparison.Ordinal));
        return Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(document))).Id;
    }

    private static WorkflowView View(KernelCluster cluster, WorkflowId id) =>
        Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", id, TimeSpan.Zero))).View;

    private KernelCluster Start(int nodes)
    {
        var cluster = new KernelCluster(nodes)
        {
            Tool = (_, arguments) =>
            {
                if (arguments["value"] is JsonArray undo) _undone.Add(($"{undo[0]}", $"{undo[1]}"));
                return null;
            },
        };
        cluster.RunFor(3_000);
        return cluster;
    }
}
