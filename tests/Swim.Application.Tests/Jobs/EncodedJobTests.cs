using Swim.Core.Primitives;
using Swim.Node.Hosting;

namespace Swim.Application.Tests.Jobs;

/// <summary>A job that stays in its process must be stored exactly like one that arrives as a document.</summary>
public sealed class EncodedJobTests
{
    [Fact]
    public async Task A_job_has_the_same_ID_as_its_document()
    {
        await using var cluster = Clusters.Mailing(out _);
        string?[] texts = [null, "a", "42", " ", "$5", "$INPUT.x", "{{ x }}", "\"\\é😀\n", EncodedJob.KeyPlaceholder];
        JobOptions[] variants =
            [new(), new() { Delay = TimeSpan.FromHours(1) }, new() { Labels = new Dictionary<string, string> { ["tenant"] = "a" } }];
        foreach (var (index, (text, variant)) in texts.SelectMany(text => variants.Select(variant => (text, variant))).Index())
        {
            var options = variant with { Key = $"key-{index}", ConcurrencyKey = text };
            var job = JobCalls.CreateSubmission(cluster.Client, (Mailer m) => m.Send(7, text ?? new string('x', 5_000)), options);

            var stored = await job.StartAsync(cluster.Client, default);
            var repeated = await cluster.Client.SubmitAsync(job.Request.ToWire());

            Assert.Empty(job.Request.Document);
            Assert.Equal((stored.Id, true), (repeated.WorkflowId, repeated.Existing));
        }
    }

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
