using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Repair;

public sealed class DetourFetcherTests
{
    [Fact]
    public void A_partly_copied_child_is_fetched_once_after_a_restart()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:t, foreach:[1], after(2000, $ITEM)}]}");
        cluster.End();
        var root = cluster.Pass(1_000).Nodes.Replicas[new NodeId(1)].Find(cluster.Id)!;
        var child = root.ChildOf(0)!;

        // The restart has left the whole root, but only the first cells of the child.
        var bucket = new Bucket(root.Bucket);
        foreach (var cell in root.All.Concat(child.All.Where(static one => one.Key.Kind <= CellKind.Lineage))) bucket.Merge(cell);

        var detours = new DetourFetcher();
        var fetched = new List<WorkflowId>();

        // The limit makes an endless loop fail instead of hang.
        while (fetched.Count < 3 && detours.TryStart(bucket, [.. bucket.Workflows], last: default, otherTreesBytesMax: long.MaxValue))
        {
            fetched.Add(detours.After!.Value.Workflow);
            detours.OnPage(new RepairCells(1, DeltaFrame.Repair(bucket.Number, [], null), default, Last: true));
        }

        Assert.Equal([root.Id, child.Id], fetched);
    }
}
