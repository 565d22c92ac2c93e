using Swim.Core.Replication;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>The first history files are due all at once, and must neither come in a row nor wait for new work.</summary>
public sealed class SealingPaceTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public void Large_files_follow_each_other_after_a_pause()
    {
        var cluster = new SealingCluster(adjust: static world =>
        {
            world.Archiving = new SealingOptions { BeginBytes = 11 << 20, BatchBytes = 6 << 20, Quiet = TimeSpan.Zero };
            world.Settings = static drawn => drawn with { MemoryBytes = 1 << 30 };
            world.LogSizes = new();
        });
        for (var job = 0; job < 20_000 && cluster[0].History.Workflows == 0; job++)
        {
            cluster.Nodes[0].Ask(Submission($"job-{job}"), static _ => { });
            if (job % 20 == 0) cluster.Run(0.05);
        }

        cluster.Run(0.7);

        Assert.Single(cluster.FilesOf());
        Assert.True(cluster.RunUntil(() => cluster.FilesOf().Count == 2, seconds: 2));
    }
}
