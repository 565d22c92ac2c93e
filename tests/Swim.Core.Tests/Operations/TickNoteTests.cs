using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Operations;

public sealed class TickNoteTests
{
    // No acknowledgement arrives, so each submission is answered late. Now and then the other member has returned meanwhile.
    [Fact]
    public void A_tick_is_not_noted_by_a_node_that_has_begun_to_wait_for_a_repair()
    {
        var cluster = new KernelCluster(2);
        cluster.RunFor(3_000);
        cluster.Ask(1, new ScheduleCommand("default", "s", ScheduleAction.Create)
        {
            Timing = new("@every 1s", Overlap: OverlapPolicy.Allow),
            Definition = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""").Definition,
        });
        var wasReady = new List<bool>();
        foreach (var node in cluster.Replicas.Values)
        {
            node.WatchWrites((cell, _) =>
            {
                if (cell.Key.Kind == CellKind.ScheduleProgress) wasReady.Add(node.IsReady);
            });
        }

        cluster.IsLost = static (from, to, _) => from != to;
        for (var round = 0; round < 20; round++)
        {
            cluster.RunFor(2_300);
            cluster.Cut(2);
            cluster.Heal();
        }

        Assert.Equal([true], wasReady.Distinct());
    }
}
