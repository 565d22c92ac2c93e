using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

public sealed class DoubtfulDeletionTests
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public void A_tombstone_of_another_submission_is_reported_if_it_deletes_unfinished_work(bool hasFinished, bool isSame, bool isReported)
    {
        var cluster = new KernelCluster(1);
        var job = KernelCluster.Submission($$"""{"tasks":[{"id":"a","wait_for":{"delay":"{{(hasFinished ? "1s" : "1h")}}"} }]}""");
        Assert.IsType<Submitted>(cluster.Ask(1, job));
        cluster.RunFor(3_000);
        var (replica, sender) = (cluster.Replicas.Values.Single(), new NodeId(9));
        var created = isSame ? replica.Find(job.Id)!.Created : HlcTimestamp.From(cluster.NowMs - 60_000, 0);
        var payload = CellPayloads.Encode(new TombstoneValue(created, WorkflowState.Succeeded));
        var key = new CellKey(job.Id, CellKind.Tombstone, default);
        var tombstone = new Cell(key, HlcTimestamp.From(cluster.NowMs, 0), sender, new(77, 1), payload);

        cluster.Give(9, 1, new PushCells([new DeltaFrame(Buckets.BucketOf(job.Id.Place), 77, 1, 1, [tombstone], null)]));
        cluster.RunFor(10);

        Assert.Null(replica.Find(job.Id));
        Assert.Equal(isReported ? [new(job.Id, sender)] : [], cluster.Notices.OfType<UnfinishedWorkflowDeleted>());
    }
}
