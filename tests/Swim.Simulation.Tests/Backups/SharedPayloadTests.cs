using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

/// <summary>A workflow that is sealed while a backup reads it stays in memory, and is counted.</summary>
public sealed class SharedPayloadTests
{
    private const int Mib = 1 << 20;

    private static readonly string Large = $$$"""
        {"tasks":[{"id":"a","foreach":"${{ range(150) }}","tool":"builtin:echo","arguments":{"value":"$INDEX {{{new string('x', 16_000)}}}"}}]}
        """;

    [Fact]
    [Trait("Speed", "Long")]
    public void It_counts_until_the_last_of_two_backups_has_its_pages()
    {
        var (cluster, pages) = SealDuringTwoBackups();
        Assert.InRange(cluster[0].HeldBytes, 2 * Mib, 3 * Mib);

        Finish(cluster, pages[0]);
        Assert.InRange(cluster[0].HeldBytes, 2 * Mib, 3 * Mib);

        Finish(cluster, pages[1]);
        Assert.InRange(cluster[0].HeldBytes, 0, Mib / 8);
    }

    [Fact]
    public void It_counts_no_longer_once_the_backups_are_given_up()
    {
        var (cluster, _) = SealDuringTwoBackups();

        cluster.Run(301);

        Assert.InRange(cluster[0].HeldBytes, 0, Mib / 8);
    }

    private static (SealingCluster Cluster, BackupPage[] FirstPages) SealDuringTwoBackups()
    {
        var cluster = new SealingCluster(adjust: static world =>
        {
            world.Archiving = new SealingOptions { BeginBytes = Mib };
            world.Settings = static drawn => drawn with { MemoryBytes = 64 * Mib };
            world.LogSizes = new();
        });
        var id = Assert.IsType<Submitted>(cluster.Ask(SealingCluster.Submission("k", Large))).Id;
        cluster.Run(5);
        var first = new BackupCommand(SealingCluster.BucketOf(id), 0);
        BackupPage[] pages = [Assert.IsType<BackupPage>(cluster.Ask(first)), Assert.IsType<BackupPage>(cluster.Ask(first))];
        Assert.All(pages, static page => Assert.False(page.IsArchived || page.IsLast));
        Assert.True(cluster.RunUntil(() => cluster[0].WorkflowCount == 0, seconds: 60));
        cluster.Run(1);
        return (cluster, pages);
    }

    private static void Finish(SealingCluster cluster, BackupPage page)
    {
        while (!page.IsLast)
        {
            var next = page.Cursor with { PageNumber = page.Cursor.PageNumber + 1 };
            page = Assert.IsType<BackupPage>(cluster.Ask(new BackupCommand(page.Frame.Bucket, 0, next)));
        }
    }
}
