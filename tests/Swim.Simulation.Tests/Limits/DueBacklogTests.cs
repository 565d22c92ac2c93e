using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Limits;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Limits;

/// <summary>A node is full of delayed jobs whose handler has a limit, and they all become due together.</summary>
[Trait("Speed", "Slow")]
public sealed class DueBacklogTests
{
    private const int Concurrency = 16;
    private const int JobMs = 100;
    private const int DelaySeconds = 40;

    private const string Delayed = """
        {"name":"limited:send","output":"$OUTPUT[swim-job]","tasks":[{"id":"delay","wait_for":{"time":"DUE"}},
        {"id":"swim-job","tool":"limited:send","depends_on":["delay"],"use_handler_settings":true,"arguments":{"value":{"effect":"due"}}}]}
        """;

    private static readonly MemoryShares Shares = new(16 << 20);

    // Either limit allows 160 jobs per second.
    [Theory, InlineData(Concurrency, ""), InlineData(0, "160/1s")]
    public void The_jobs_run_as_fast_as_their_limit_allows_and_leave_room_for_results(int concurrency, string rate)
    {
        var cluster = new SealingCluster(adjust: static world =>
        {
            world.Archiving = new SealingOptions { Quiet = TimeSpan.FromSeconds(1) };
            world.Settings = static drawn => drawn with { MemoryBytes = Shares.Bytes };
            world.LogSizes = new();
        });
        var pool = new LimitedPool(cluster.Simulator);
        pool.Register(new LimitedJob("due", LimitedPool.Send, "a", JobMs));
        pool.AddWorker(_ => LimitCluster.Enforced with { Concurrency = concurrency, Rate = rate }, 2 * Concurrency, cluster.Nodes[0]);
        cluster.Run(3);
        var due = DateTimeOffset.FromUnixTimeMilliseconds(cluster[0].Internals().Turn.Now.WallMs).AddSeconds(DelaySeconds);
        var (accepted, mostBytes) = (Fill(cluster, due), 0L);
        Assert.Empty(pool.Starts);
        Assert.True(cluster.RunUntil(() => pool.Starts.Count > 0, DelaySeconds + 5));

        var hasDrained = cluster.RunUntil(HaveAllStarted, seconds: 1.5 * accepted * JobMs / Concurrency / 1_000);

        Assert.True(hasDrained, $"{pool.Starts.Count} of {accepted} jobs have started.");
        Assert.InRange(accepted, 3_000, int.MaxValue);
        Assert.InRange(mostBytes, Shares.RefusesAt, Shares.WaitsAt);

        bool HaveAllStarted()
        {
            mostBytes = Math.Max(mostBytes, cluster[0].Internals().Store.Resources.Usage.LongLivedBytes);
            return pool.Starts.Count == accepted;
        }
    }

    // The jobs share a few buckets, because each bucket takes memory too.
    private static int Fill(SealingCluster cluster, DateTimeOffset due)
    {
        var document = Delayed.Replace("DUE", due.ToString("s", CultureInfo.InvariantCulture) + "Z", StringComparison.Ordinal);
        var (template, sent, accepted) = (SealingCluster.Submission("", document), 0UL, 0);
        while ((ulong)accepted == sent && sent < 20_000)
        {
            for (var left = 100; left > 0; left--)
            {
                var id = template.Id with { Place = Buckets.InSameBucket(StableHash.Of($"{sent % 16}"), StableHash.Of($"job {sent++}")) };
                cluster.Nodes[0].Ask(template with { Id = id }, reply => accepted += reply is Submitted ? 1 : 0);
            }

            cluster.RunUntil(() => (ulong)accepted == sent, seconds: 1);
        }

        return accepted;
    }
}
