using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Planning;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>Following a workflow through another node than its planner.</summary>
[Trait("Speed", "Slow")]
public sealed class FollowedChangesTests
{
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public void An_owner_sends_only_the_tasks_that_changed()
    {
        var cluster = new ScheduledCluster(3, 1);
        var id = cluster.Submit("a", 500, 100, planner: 2);
        var (seen, sent) = (cluster.Show(id), new List<int>());
        cluster.Nodes.Loses = send =>
        {
            if (send.Message is ForwardAnswer { Reply: Shown shown }) sent.Add(shown.View.Tasks.Count);
            return false;
        };
        for (var round = 0; round < 2_000 && seen.State == WorkflowState.Running; round++)
        {
            var get = new GetCommand("default", id, TimeSpan.FromSeconds(5), seen.Fingerprint()) { Seen = seen };
            seen = Assert.IsType<Shown>(cluster.Nodes.Ask(1, get)).View;
        }

        Assert.InRange(sent.Skip(1).Max(), 1, 20);
        Assert.Equal((cluster.Show(id) with { Durable = seen.Durable }).Fingerprint(), seen.Fingerprint());
        Assert.Equal(WorkflowState.Succeeded, seen.State);
    }
}
