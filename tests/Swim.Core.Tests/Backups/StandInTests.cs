using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Backups;

/// <summary>A backup begins just after an outage, while stand-ins still hold what they have acknowledged.</summary>
public sealed class StandInTests
{
    [Fact]
    public void A_backup_has_what_only_stand_ins_hold() => Assert.True(IsBackedUp());

    private static bool IsBackedUp()
    {
        var cluster = new KernelCluster(4, replicas: 2);
        cluster.RunFor(2_000);
        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");
        var bucket = Buckets.BucketOf(job.Id.Place);
        var owners = cluster.Replicas.Values.First().Placement!.Map.HomeOwners(bucket).ToArray().Select(static id => (int)id.Value).ToArray();
        cluster.Cut(owners);
        Assert.IsType<Submitted>(cluster.Ask(Enumerable.Range(1, 4).Except(owners).First(), job));
        // The hand-over is slow: no cells arrive until a stand-in has been asked what it holds.
        var hasAsked = false;
        cluster.Loses = send =>
        {
            var parts = PeerBatch.PartsOf(send.Message).ToList();
            hasAsked |= !owners.Contains((int)send.To.Value) && parts.Any(static part => part is WritesAsk);
            return !hasAsked && parts.Any(static part => part is RepairCells or PushCells);
        };
        cluster.Heal();
        cluster.RunFor(3_000);
        var page = Assert.IsType<BackupPage>(cluster.Ask(owners[0], new BackupCommand(bucket, 0)));
        return page.Frame.Cells.Any(cell => cell.Key.Workflow == job.Id);
    }
}
