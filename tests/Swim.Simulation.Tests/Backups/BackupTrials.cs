using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Backups;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

/// <summary>The steps that the tests of backups share.</summary>
internal static class BackupTrials
{
    public const string Waits = """
        {"tasks":[{"id":"w","wait_for":{"event":"go"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
        """;

    public static WorkflowId Submit(this SealingCluster cluster, string key, string json = SealingCluster.Succeeds, int node = 0)
    {
        var submission = SealingCluster.Submission(key, json);
        Assert.IsType<Submitted>(cluster.Ask(submission, node));
        return submission.Id;
    }

    public static SignalCommand Go(WorkflowId id) => new("default", id, "go", "1", "{}"u8.ToArray());

    public static SimBackup Finish(this SealingCluster cluster, SimBackup backup)
    {
        Assert.True(cluster.RunUntil(() => backup.IsOver, 300));
        return backup;
    }

    public static SimBackup TryBackUp(this SealingCluster cluster, int node = 0) => cluster.Finish(new SimBackup(cluster.Simulator, cluster.Nodes[node]));

    public static byte[] BackUp(this SealingCluster cluster, int node = 0) => cluster.TryBackUp(node).Whole();

    public static byte[] Whole(this SimBackup backup)
    {
        Assert.True(backup.IsWhole, $"{backup.Failure}");
        return backup.File;
    }

    /// <summary>All nodes run, and have their copies.</summary>
    public static RestoredCluster Restore(this SealingCluster cluster, byte[] file, int nodes = 1, long batchBytes = 64 << 20)
    {
        var restored = new RestoredCluster(cluster.Simulator, file, nodes, batchBytes);
        foreach (var node in restored.Simulator.Nodes) node.Start();
        restored.Run(8);
        return restored;
    }

    public static void Run(this RestoredCluster cluster, double seconds) => cluster.Simulator.RunFor(TimeSpan.FromSeconds(seconds));

    public static void Resume(this RestoredCluster cluster) => Assert.True(Assert.IsType<ClusterResumed>(cluster.Ask(new ResumeClusterCommand())).WasPaused);

    public static WorkflowView Show(this RestoredCluster cluster, WorkflowId id, int node = 0) =>
        Assert.IsType<Shown>(cluster.Ask(SealingCluster.Get(id), node)).View;

    /// <summary>Keys whose workflows are all in one bucket.</summary>
    public static IEnumerable<string> KeysIn(int bucket, int count) => Enumerable.Range(0, int.MaxValue).Select(static number => $"k{number}")
        .Where(key => Buckets.BucketOf(WorkflowId.PlaceOf("default", key)) == bucket).Take(count);

    public static int[] OwnersOf(this SealingCluster cluster, int bucket) => [.. cluster.Simulator.Owners.Of(bucket).Select(static node => node.Index)];
}
