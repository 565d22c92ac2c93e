using Swim.Core.Api;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

public sealed class SubmissionPreferenceTests
{
    private readonly Prng _prng = new(1);

    [Theory]
    [InlineData(2)]
    [InlineData(6)]
    [InlineData(12)]
    public void Each_node_prefers_exactly_the_buckets_that_it_plans(int nodes)
    {
        var cluster = Start(nodes);

        Assert.All(cluster.Replicas.Values, static replica =>
            Assert.Equal(Enumerable.Range(0, Buckets.Count).Where(replica.Placement!.Plans), replica.PreferredBuckets!.Members));
    }

    [Fact]
    public void A_draining_node_has_no_preference()
    {
        var cluster = new KernelCluster(6, meta: static (node, usual) => usual with { IsDraining = node == 1 });
        cluster.RunFor(3_000);

        Assert.Null(Replica(cluster, 1).PreferredBuckets);
    }

    [Fact]
    public void Unequal_weights_turn_the_preference_off()
    {
        var cluster = new KernelCluster(4, meta: static (node, usual) => node == 2 ? usual with { Weight = 3 } : usual);
        cluster.RunFor(3_000);

        Assert.Null(Replica(cluster, 1).PreferredBuckets);
    }

    [Theory]
    [InlineData(1, 0.70)]
    [InlineData(6, 0.55)]
    [Trait("Speed", "Long")]
    public void A_node_that_receives_all_submissions_does_not_store_them_all(int submitters, double shareMax)
    {
        const int Jobs = 12_000;
        var cluster = Start(6);
        var supplies = Enumerable.Range(0, submitters).Select(_ => NewSupply()).ToArray();
        var plannedWhereSubmitted = 0;

        for (var job = 0; job < Jobs; job++)
        {
            var index = job % submitters;
            var preferred = Replica(cluster, index + 1).PreferredBuckets;
            var key = supplies[index].TryTake(preferred) ?? (supplies[index] = NewSupply()).TryTake(preferred)!;
            cluster.Begin(index + 1, KernelCluster.Submission(Loose.Json("{tasks: [{id: a, echo(1)}]}"), key));
            if (preferred is not null) plannedWhereSubmitted++;
            if (job % 10 == 0) cluster.RunFor(20);
        }

        cluster.RunFor(1_000);
        Assert.InRange((double)Replica(cluster, 1).WorkflowCount / Jobs, 0.45, shareMax);
        Assert.Equal(submitters == 6, plannedWhereSubmitted == Jobs);
    }

    [Fact]
    public void A_supply_hands_out_each_key_of_the_preferred_buckets_once_and_in_their_order()
    {
        var (supply, preferred, buckets) = (NewSupply(), new BucketSet(), new List<int>());
        for (var bucket = 0; bucket < Buckets.Count; bucket += 7) preferred.Add(bucket);
        var keys = new HashSet<string>();

        while (supply.TryTake(preferred) is { } key)
        {
            Assert.True(keys.Add(key));
            buckets.Add(Buckets.BucketOf(WorkflowId.PlaceOf("default", key)));
        }

        Assert.All(buckets, bucket => Assert.True(preferred.Contains(bucket)));
        Assert.InRange(buckets.Count, supply.Count / 9, supply.Count / 5);
        Assert.InRange(buckets.Zip(buckets.Skip(1)).Count(static pair => pair.Second < pair.First), 0, 1);
    }

    private static KernelCluster Start(int nodes)
    {
        var cluster = new KernelCluster(nodes);
        cluster.RunFor(3_000);
        return cluster;
    }

    private static ReplicaCore Replica(KernelCluster cluster, int node) => cluster.Replicas[new NodeId((ulong)node)];

    private KeySupply NewSupply() => new("default", [.. Enumerable.Range(0, 4_096).Select(_ => NewGuid())]);

    private Guid NewGuid() => new(_prng.Next(int.MaxValue), (short)_prng.Next(short.MaxValue), 0, new byte[8]);
}
