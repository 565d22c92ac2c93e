using Swim.Core.Contract;
using Swim.Core.State;
using Xunit;
using Xunit.Abstractions;

namespace Swim.Simulation.Tests.History;

/// <summary>Measures what the state thread allocates to archive a small workflow.</summary>
public sealed class ArchivingCostTests(ITestOutputHelper output)
{
    private const int Workflows = 200;

    [Fact]
    public void A_small_workflow_allocates_little_and_leaves_nothing_cached()
    {
        var cluster = new SealingCluster(adjust: static world => world.Archiving = null);
        var submissions = SealingCluster.KeysOf(static bucket => bucket == 0).Take(Workflows)
            .Select(static key => SealingCluster.Submission(key)).ToList();
        foreach (var submission in submissions) Assert.Null(cluster.Ask(submission) as Refused);
        cluster.Run(3);
        var bucket = cluster.OwnBucket(submissions[0].Id);
        var (groups, content) = (OfflineArchiver.FinishedIn(bucket).ToList(), new HistoryFileContent(Workflows));
        var usedBytes = bucket.Resources.Memory.Bytes;

        // The first entry initializes static state.
        content.Add(groups[0]);
        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var archiveGroup in groups.Skip(1)) content.Add(archiveGroup);
        var bytes = (GC.GetAllocatedBytesForCurrentThread() - before) / Workflows;

        output.WriteLine($"{bytes} bytes per workflow");
        Assert.Equal(Workflows, content.EntryCount);
        Assert.Equal(usedBytes, bucket.Resources.Memory.Bytes);
        Assert.InRange(bytes, 0, 4_500);
    }
}
