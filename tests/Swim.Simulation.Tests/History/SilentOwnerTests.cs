using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;
using Swim.Simulation.Tests.Backups;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A fourth node joins while the old owners of its buckets are slow, dead or behind a broken link.</summary>
[Trait("Speed", "Slow")]
public sealed class SilentOwnerTests
{
    private const int Joiner = 3;

    // These keys have the format of generated keys, for which no quorum check would notice the earlier submission.
    private static readonly string[] Keys = [.. Enumerable.Range(0, 24).Select(static number => $"{number:x32}")];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void While_they_are_slow_it_neither_repeats_nor_denies_their_finished_jobs(int replicas)
    {
        var cluster = new SealingCluster(4, joining: 1, world => world.Replicas = replicas);
        var jobs = cluster.Seal(Keys);
        var starts = new StartCounter();
        cluster.Simulator.World.Observers.Add(starts);
        foreach (var node in cluster.Nodes.Take(Joiner)) node.SlowLoop(TimeSpan.FromSeconds(3));

        Join(cluster);
        var replies = new List<Reply>();
        foreach (var job in jobs) cluster.Nodes[Joiner].Ask(Get(job), replies.Add);
        foreach (var key in Keys) cluster.Nodes[Joiner].Ask(Submission(key), replies.Add);
        Assert.True(cluster.RunUntil(() => replies.Count == 2 * Keys.Length, 60));
        foreach (var node in cluster.Nodes) node.SlowLoop(TimeSpan.Zero);
        Assert.True(cluster.RunUntil(() => cluster[Joiner].InitialSyncCount == 0, 40));

        Assert.Equal((0, 0), (starts.Count, replies.Count(static reply => reply is Refused { Reason: RefusalReason.NotFound })));
        Assert.All(jobs, job => Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(job), Joiner)).View.State));
    }

    [Fact]
    public void While_one_is_slow_the_other_owners_plan_for_the_new_node()
    {
        var cluster = new SealingCluster(4, joining: 1);
        cluster.Nodes[0].SlowLoop(TimeSpan.FromSeconds(15));
        Join(cluster);
        var owned = KeysOf(bucket => cluster.OwnersOf(bucket) is [Joiner, not 0, not 0]).Take(4).ToList();

        // A wait needs no executor, which could be the slow node.
        const string Waits = """{"tasks":[{"id":"w","wait_for":{"delay":"1s"}}]}""";
        var jobs = owned.ConvertAll(key => cluster.Submit(key, Waits, Joiner));
        cluster.Run(2);

        Assert.All(jobs, job => Assert.Equal(WorkflowState.Succeeded, Assert.IsType<Shown>(cluster.Ask(Get(job), Joiner)).View.State));
        Assert.All(jobs, job => Assert.True(cluster[Joiner].IsInInitialSync(BucketOf(job))));
    }

    [Fact]
    public void A_dead_one_is_waited_for_only_until_its_death_is_noticed()
    {
        var cluster = new SealingCluster(4, joining: 1);
        cluster.Nodes[2].Crash(losesPower: true);

        Join(cluster);

        Assert.True(cluster.RunUntil(() => cluster[Joiner].InitialSyncCount == 0, 15));
    }

    [Fact]
    public void One_behind_a_broken_link_is_waited_for_only_until_that_is_reported_and_lists_still_have_its_jobs()
    {
        var cluster = new SealingCluster(4, joining: 1, static world => world.Replicas = 1);
        var jobs = cluster.Seal(KeysOf(bucket => cluster.OwnersOf(bucket) is [2]).Take(Keys.Length));
        var block = new LinkDefect { Block = ConnectionBlock.Dropped };
        cluster.Simulator.Inflict(new LinkFault([2], [Joiner], block));
        cluster.Simulator.Inflict(new LinkFault([Joiner], [2], block));

        Join(cluster);

        Assert.True(cluster.RunUntil(() => cluster[Joiner].InitialSyncCount == 0, 25));
        var listed = Assert.IsType<Listed>(cluster.Ask(new ListCommand("default", ListPlace.Start, 100, 0, "", "", BucketSet.All())));
        Assert.Equal(jobs.Order(), listed.Workflows.Select(static workflow => workflow.Place.Id).Order());
    }

    private static void Join(SealingCluster cluster)
    {
        cluster.Join();
        Assert.True(cluster.RunUntil(() => cluster.Nodes[Joiner].Replica?.Placement?.Map.Members.Length == 4));
        cluster.Run(2);
    }

    private sealed class StartCounter : IObserver
    {
        public int Count { get; private set; }

        public void OnTaskStarted(int node, StartTask task) => Count++;
    }
}
