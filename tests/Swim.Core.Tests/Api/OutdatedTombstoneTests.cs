using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>A key has been reused, but one owner still has only the tombstone of the earlier workflow.</summary>
public sealed class OutdatedTombstoneTests
{
    private static readonly SubmitCommand Job = KernelCluster.Submission(Loose.Json("{tasks: [{id: a, wait_for: {event: approve}}]}"));

    private readonly KernelCluster _cluster = new(3);

    [Fact]
    public void A_lookup_waits_for_a_slow_owner_although_the_next_owner_reports_the_workflow_as_deleted()
    {
        _cluster.RunFor(2_000);
        var owners = _cluster.Replicas.Values.First().Placement!.ActingOwners(Job.Bucket);
        var (slow, outdated, asker) = (owners[0], owners[1], (int)owners[2].Value);
        _cluster.Loses = send => send.To == outdated && send.Message is not Forward;
        GiveOldTombstone(outdated);
        Assert.IsType<Submitted>(_cluster.Ask(asker, Job));
        var answers = new Dictionary<NodeId, ForwardAnswer>();
        _cluster.IsLost = (from, _, message) => message is ForwardAnswer answer && answers.TryAdd(from, answer);
        var lookup = _cluster.Begin(asker, new GetCommand("default", Job.Id, TimeSpan.Zero));
        _cluster.RunUntil(() => answers.ContainsKey(outdated), 1_000);
        Assert.Equal(WorkflowFinder.Collected, Assert.IsType<Refused>(answers[outdated].Reply).Code);

        _cluster.Give((int)outdated.Value, asker, answers[outdated]);
        _cluster.Give((int)slow.Value, asker, answers[slow]);
        _cluster.RunFor(10);

        Assert.Equal(Job.Id, Assert.IsType<Shown>(_cluster.AnswerTo(lookup)).View.Id);
    }

    private void GiveOldTombstone(NodeId owner)
    {
        var deleted = HlcTimestamp.From(_cluster.NowMs - (2 * (long)new ForgettingOptions().Grace.TotalMilliseconds), 0);
        var payload = CellPayloads.Encode(new TombstoneValue(deleted, WorkflowState.Succeeded));
        var tombstone = new Cell(new CellKey(Job.Id, CellKind.Tombstone, default), deleted, new NodeId(9), new Dot(77, 1), payload);
        _cluster.Give(9, (int)owner.Value, new PushCells([DeltaFrame.Repair(Job.Bucket, [tombstone], null)]));
    }
}
