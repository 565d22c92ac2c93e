using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

public sealed class RingWindowRuns
{
    private const int Before = 5;
    private const int After = 13;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void Eight_nodes_that_join_within_a_second_make_few_rings(ulong seed)
    {
        var cluster = new Simulator(seed, After);
        for (var node = 0; node < Before; node++) cluster.StartNode(node, TimeSpan.Zero);
        Assert.True(cluster.RunUntil(() => HaveOneRingOf(cluster, Before), TimeSpan.FromSeconds(30)));
        var rounds = RoundsOf(cluster);
        for (var node = Before; node < After; node++) cluster.StartNode(node, TimeSpan.FromMilliseconds(1_000 * (node - Before) / (After - Before)));
        Assert.True(cluster.RunUntil(() => HaveOneRingOf(cluster, After), TimeSpan.FromSeconds(30)));
        Assert.All(RoundsOf(cluster).Take(Before).Zip(rounds), static pair => Assert.InRange(pair.First - pair.Second, 1, 3));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_join_that_one_node_alone_has_heard_of_changes_no_ring_until_others_know_of_it(ulong seed)
    {
        const int Joins = 6;
        var cluster = new Simulator(seed, Joins + 1);
        for (var node = 0; node < Joins; node++) cluster.StartNode(node, TimeSpan.Zero);
        Assert.True(cluster.RunUntil(() => HaveOneRingOf(cluster, Joins), TimeSpan.FromSeconds(30)));
        // Its seed hears the others, and they hear neither of the two.
        cluster.Network.Cuts.Cut([0, Joins], [1, 2, 3, 4, 5]);
        cluster.StartNode(Joins, TimeSpan.Zero);
        Assert.True(cluster.RunUntil(() => cluster.Nodes[0].Members!.Members.Count == Joins + 1, TimeSpan.FromSeconds(5)));
        cluster.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(Joins, cluster.Nodes[0].Replica!.Placement!.Map.Members.Length);
        cluster.Heal();
        Assert.True(cluster.RunUntil(() => HaveOneRingOf(cluster, Joins + 1), TimeSpan.FromSeconds(30)));
        Assert.Equal(0, cluster.Nodes[0].Replica!.Keeper.RoundsAlone);
    }

    private static bool HaveOneRingOf(Simulator cluster, int nodes) =>
        cluster.UpNodes.Count() == nodes && cluster.UpNodes.All(node => node.Replica?.Placement?.Map.Members.Length == nodes);

    private static List<int> RoundsOf(Simulator cluster) => [.. cluster.UpNodes.Select(static node => node.Replica!.Keeper.Rounds)];
}
