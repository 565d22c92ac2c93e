using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>An owner may answer a request after the node that passed it on has restarted.</summary>
public sealed class RestartedRelayTests
{
    private static readonly NodeId Self = new(1);
    private static readonly NodeId Owner = new(2);
    private static readonly Now Start = new(0, 1_700_000_000_000);

    [Fact]
    public void An_answer_to_the_last_life_answers_nothing_in_this_one()
    {
        var (before, after) = (Ask(epoch: 1), Ask(epoch: 2));
        after.Node.OnMessage(Start, Owner, new ForwardAnswer(before.Request, new CancelAccepted(WorkflowState.Succeeded)));
        after.Node.OnMessage(Start, Owner, new ForwardAnswer(after.Request, new CancelAccepted(WorkflowState.Cancelling)));
        Assert.Equal(new CancelAccepted(WorkflowState.Cancelling), OutputsOf(after.Node).OfType<Answer>().Single().Reply);
    }

    private static (StateKernel Node, long Request) Ask(ulong epoch)
    {
        var replica = new ReplicaCore(new ReplicaSettings(Self, 7), new Prng(epoch));
        var node = new StateKernel(Self, replica, new SchedulerCore(0));
        node.Start(Start);
        node.OnMembers(Start, MembersSnapshot.Of([Member(Self, epoch), Member(Owner, 1)]));
        var bucket = Enumerable.Range(0, Buckets.Count).First(bucket => !replica.Placement!.Plans(bucket));
        node.OnCommand(Start, 1, new CancelCommand("default", new WorkflowId((ulong)bucket << (64 - Buckets.Bits), epoch)));
        return (node, OutputsOf(node).OfType<SendToPeer>().Select(static send => send.Message).OfType<Forward>().Single().Request);
    }

    private static MemberRecord Member(NodeId id, ulong epoch) =>
        new(id, epoch, 0, MemberState.Alive, new("n", $"h{id}", 1, 2, 3, "", 0) { Level = ClusterVersion.Latest });

    private static IEnumerable<Output> OutputsOf(StateKernel node)
    {
        node.OnPersisted(Start, node.Appended);
        while (node.TryTake(out var output)) yield return output!;
    }
}
