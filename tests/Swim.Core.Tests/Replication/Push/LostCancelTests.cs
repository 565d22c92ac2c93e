using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication.Push;

public sealed class LostCancelTests
{
    [Fact]
    public void An_owner_that_has_missed_a_cancel_does_not_show_the_stopped_task_as_a_failure()
    {
        Assert.Equal("INCOMPLETE", Assert.IsType<Refused>(AnswerOfOtherOwner()).Code);
    }

    private static Reply AnswerOfOtherOwner()
    {
        var cluster = new KernelCluster(2);
        var submit = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":20000}}]}""");
        cluster.Ask(1, submit);
        cluster.RunFor(1_000);
        var planner = cluster.Replicas[new NodeId(1)].Placement!.Plans(submit.Bucket) ? 1 : 2;
        cluster.IsLost = static (_, _, message) => PeerBatch.PartsOf(message).Any(MayBringCancel);

        cluster.Ask(planner, new CancelCommand("default", submit.Id));
        cluster.RunFor(200);

        return cluster.AskOwner(3 - planner, new GetCommand("default", submit.Id, TimeSpan.Zero));
    }

    private static bool MayBringCancel(PeerMessage message) => message is RepairCells
        || (message is PushCells push && push.Frames.Any(static frame => frame.Cells.Any(static cell => cell.Key.Kind == CellKind.Phase)));
}
