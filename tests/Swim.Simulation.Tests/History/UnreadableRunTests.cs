using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Tests.Backups;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>What a lone node does about ended runs that it cannot read any more.</summary>
public sealed class UnreadableRunTests
{
    private const string Unreadable = "HISTORY_UNREADABLE";

    [Fact]
    public void A_schedule_goes_on_after_a_run_that_cannot_be_read() => Assert.True(FiresAfterDamage());

    [Theory, InlineData(false), InlineData(true)]
    [Trait("Speed", "Long")]
    public void An_unreadable_run_keeps_its_key_for_its_retention_and_then_expires(bool losesRows) => Assert.True(Expires(losesRows));

    [Theory, InlineData(false, "NOT_FOUND"), InlineData(true, Unreadable)]
    public void A_retention_of_its_own_is_kept_and_is_never_guessed(bool losesRows, string atLast)
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = Keeping(5));
        var id = cluster.SealOne("""{"retention":"40s","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");
        Damage(cluster, losesRows);

        Assert.Equal(Unreadable, CodeOf(cluster, id));
        cluster.Run(30);
        Assert.Equal(Unreadable, CodeOf(cluster, id));
        cluster.Run(20);
        Assert.Equal(atLast, CodeOf(cluster, id));
    }

    [Fact]
    public void Runs_of_a_missing_file_are_given_up_offline_and_the_others_stay()
    {
        var cluster = new SealingCluster();
        var (node, id) = (cluster.Nodes[0], cluster.SealOne());
        var file = Assert.Single(cluster.FilesOf());
        var others = cluster.Seal(BackupTrials.KeysIn(BucketOf(id), 2));
        cluster.Checkpoint();
        node.Crash(losesPower: true);
        node.Disk.Delete(file);

        Assert.Equal(1, UnreadableEntryRemover.Run(node.Disk, node.Id, 1 << 30));
        Assert.Equal(0, UnreadableEntryRemover.Run(node.Disk, node.Id, 1 << 30));

        node.Start();
        cluster.Run(3);
        Assert.Equal("NOT_FOUND", CodeOf(cluster, id));
        Assert.All(others, other => Assert.IsType<Shown>(cluster.Ask(Get(other))));
        Assert.True(cluster.TryBackUp().IsWhole);
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(Submission("k"))).Existing);
    }

    [Theory, InlineData(1), InlineData(2)]
    [Trait("Speed", "Long")]
    public void A_backup_leaves_unreadable_runs_out_only_on_request_and_counts_them(int nodes)
    {
        var cluster = new SealingCluster(nodes, adjust: static world => world.Replicas = 1);
        var id = cluster.SealOne();
        var owner = cluster.OwnersOf(BucketOf(id))[0];
        cluster.DamagePacks(owner);
        var others = cluster.Seal(BackupTrials.KeysIn(BucketOf(id), 2));
        var asked = cluster.Nodes[(owner + 1) % nodes];

        var refusal = cluster.TryBackUp(asked.Index).Failure!;
        var backup = cluster.Finish(new(cluster.Simulator, asked, skipsUnreadable: true));

        Assert.Equal(Unreadable, refusal.Code);
        Assert.Matches("--skip-unreadable.*drop-unreadable", refusal.Message);
        var restored = cluster.Restore(backup.Whole());
        Assert.Equal((1, 2), (backup.LeftOut, restored.Restored.Workflows));
        Assert.All(others, other => Assert.Equal(WorkflowState.Succeeded, restored.Show(other).State));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_backup_leaves_nothing_out_that_another_owner_can_read()
    {
        var cluster = new SealingCluster(3);
        var id = cluster.SealOne();
        cluster.DamagePacks(cluster.OwnersOf(BucketOf(id))[0]);

        var backup = cluster.Finish(new(cluster.Simulator, cluster.Nodes[0], skipsUnreadable: true));

        Assert.Equal((0, 1), (backup.LeftOut, cluster.Restore(backup.Whole()).Restored.Workflows));
    }

    [Theory, InlineData(false), InlineData(true)]
    [Trait("Speed", "Long")]
    public void A_second_node_settles_soon_after_a_bad_checksum_and_waits_longer_for_a_missing_file(bool isMissing)
    {
        var options = AtOnce with { RewriteAfter = TimeSpan.FromHours(2) };
        var cluster = new SealingCluster(2, adjust: world => world.Archiving = options);
        cluster.Nodes[1].Crash(losesPower: false);
        cluster.Nodes[1].Wipe();
        cluster.Run(30);
        var id = cluster.SealOne();
        if (isMissing) cluster.Nodes[0].Disk.Delete(cluster.FilesOf()[0]);
        else cluster.DamagePacks();
        var other = cluster.Seal(BackupTrials.KeysIn(BucketOf(id), 1))[0];

        cluster.Join();
        cluster.Run(20);

        Assert.Equal(isMissing ? 0 : 1, cluster[0].History.PacksLost);
        if (isMissing) cluster.Run(options.CleanupTimeout.TotalSeconds);
        Assert.True(cluster.TryBackUp(1).IsWhole);
        Assert.Equal(cluster[0].DigestOf(BucketOf(id)), cluster[1].DigestOf(BucketOf(id)));
        Assert.Equal("NOT_FOUND", CodeOf(cluster, id));
        Assert.Equal(AckLevel.All, Assert.IsType<Shown>(cluster.Ask(Get(other), 1)).View.Durable);
    }

    private static bool Expires(bool losesRows)
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = Keeping(30));
        var id = cluster.SealOne();
        var file = Assert.Single(cluster.FilesOf());
        Damage(cluster, losesRows);
        Assert.Equal(Unreadable, CodeOf(cluster, id));
        cluster.Run(20);
        Assert.Equal(Unreadable, Assert.IsType<Refused>(cluster.Ask(Submission("k"))).Code);
        var later = cluster.Seal(BackupTrials.KeysIn(BucketOf(id), 1))[0];

        cluster.Run(12);

        if (!cluster.TryBackUp().IsWhole) return false;
        Assert.IsType<Shown>(cluster.Ask(Get(later)));
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(Submission("k"))).Existing);
        cluster.Checkpoint();
        return cluster.RunUntil(() => !cluster.FilesOf().Contains(file));
    }

    private static void Damage(SealingCluster cluster, bool losesRows)
    {
        cluster.DamagePacks();
        if (!losesRows) return;
        var disk = cluster.Nodes[0].Disk;
        var file = Assert.Single(new HistoryDisk(disk, 0).ReadTables());
        disk.FlipBit(file.Name, file.Table!.BlocksOffset + file.Table.BlockEnds[^1] - 1, 0);
    }

    private static string CodeOf(SealingCluster cluster, WorkflowId id) => Assert.IsType<Refused>(cluster.Ask(Get(id))).Code;

    private static bool FiresAfterDamage()
    {
        var cluster = new SealingCluster();
        var schedule = new ScheduleCommand("default", "often", ScheduleAction.Create) { Timing = new("@every 10s") };
        Assert.IsType<ScheduleShown>(cluster.Ask(schedule with { Definition = Submission("").Definition }));
        Assert.True(cluster.RunUntil(() => cluster[0].History.Workflows == 1));
        var last = LastRunOf(cluster);

        cluster.DamagePacks();

        Assert.Equal(Unreadable, CodeOf(cluster, last));
        cluster.Run(25);
        return LastRunOf(cluster) != last;
    }

    private static WorkflowId LastRunOf(SealingCluster cluster) =>
        Assert.IsType<ScheduleShown>(cluster.Ask(new ScheduleCommand("default", "often", ScheduleAction.Get))).View!.Progress.Run;
}
