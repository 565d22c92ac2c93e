using Swim.Core.Primitives;
using Swim.Node.Hosting;

namespace Swim.Application.Tests.Jobs;

/// <summary>The keys that a node generates for jobs without one.</summary>
public sealed class RandomKeyTests
{
    [Fact]
    public void The_keys_of_a_large_batch_are_unique_and_share_buckets_evenly()
    {
        var source = new RandomKeyGenerator(static () => null);

        var keys = Enumerable.Range(0, 100_000).Select(_ => source.Next("default")).ToList();

        Assert.Distinct(keys);
        Assert.Matches("^[0-9a-f]{32}$", keys[0]);
        Assert.InRange(keys[^1_000..].DistinctBy(BucketOf).Count(), 30, 120);
        Assert.InRange(keys.CountBy(BucketOf).Max(static bucket => bucket.Value), 25, 90);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_node_gets_keys_even_if_it_prefers_no_bucket()
    {
        var source = new RandomKeyGenerator(static () => new BucketSet());

        Assert.Distinct(Enumerable.Range(0, 1_000).Select(_ => source.Next("default")));
    }

    private static int BucketOf(string key) => Buckets.BucketOf(WorkflowId.PlaceOf("default", key));
}
