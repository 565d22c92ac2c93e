using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>One of two owners restarts from an old copy of its log, which contains a workflow that has since been deleted.</summary>
public sealed class OutdatedOwnerTests
{
    private const int Current = 1;
    private const int Outdated = 2;

    private static readonly ForgettingOptions Forgetting = new()
    {
        Retention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(4),
        HintTtl = TimeSpan.FromSeconds(1),
    };

    private static readonly SubmitCommand Job = KernelCluster.Submission(Loose.Json("""
        {tasks: [{id: approval, wait_for: {event: approve}}, {id: loop, depends_on: [approval], foreach: [1], echo(1)}]}
        """));

    private readonly KernelCluster _cluster = new(2, adjust: static (_, usual) => usual with { Forgetting = Forgetting });
    private readonly int _recordsWhileWaiting;
    private readonly int _recordsWhenFinished;

    public OutdatedOwnerTests()
    {
        _cluster.RunFor(1_000);
        Submit();
        _recordsWhileWaiting = _cluster.LogOf(Outdated).Count;
        Approve();
        _recordsWhenFinished = _cluster.LogOf(Outdated).Count;
        _cluster.RunFor(30_000);
        Assert.Null(Replica(Current).Find(Job.Id));
        Assert.False(Replica(Current).HasTombstone(Job.Id));
        _cluster.Kill(Outdated);
        _cluster.RunFor(2_000);
    }

    private IEnumerable<WorkflowId> Quarantined => _cluster.Notices.OfType<WorkflowSetAside>().Select(static notice => notice.Workflow);

    [Fact]
    public void The_results_of_the_deleted_workflow_do_not_finish_a_new_workflow_with_the_same_key()
    {
        Submit();
        var created = Replica(Current).Find(Job.Id)!.Created;

        RestartFrom(_recordsWhenFinished);
        _cluster.RunFor(3_000);

        Assert.All(_cluster.Replicas.Values.Select(static replica => replica.Find(Job.Id)!), workflow =>
        {
            Assert.False(workflow.Run!.Outcome.IsTerminal());
            Assert.Equal(created, workflow.Created);
        });
    }

    [Fact]
    [Trait("Counter", "swim_workflows_set_aside_total")]
    public void A_child_of_the_new_workflow_is_not_quarantined_if_it_arrives_before_its_parent()
    {
        Submit();
        Approve();
        var child = Replica(Current).Find(Job.Id)!.ChildIdOf(1)!.Value;
        var frame = DeltaFrame.Repair(Job.Bucket, [.. Replica(Current).Find(child)!.All], null);

        RestartFrom(_recordsWhileWaiting);
        _cluster.Give(Current, Outdated, new PushCells([frame]));
        _cluster.RunFor(0);
        Assert.NotNull(Replica(Outdated).Find(child));
        Assert.Empty(Quarantined);
        _cluster.RunFor(3_000);

        Assert.Equal([Job.Id], Quarantined);
        Assert.Equal(1, Replica(Outdated).SetAsideCount);
        Assert.Equal(Replica(Current).DigestOf(Job.Bucket), Replica(Outdated).DigestOf(Job.Bucket));
    }

    [Fact]
    public void A_write_is_rejected_if_its_workflow_is_quarantined_before_the_write_is_replicated()
    {
        // The outdated owner keeps the workflow until it hears that the other owner rejects it.
        _cluster.Loses = static send => PeerBatch.PartsOf(send.Message).Any(static part => part is WorkflowsRefused);
        RestartFrom(_recordsWhileWaiting);
        _cluster.RunFor(3_000);
        var pause = _cluster.Begin(Outdated, new PauseCommand("default", Job.Id, true) { RequestId = "pause" });
        _cluster.RunFor(10);
        Assert.Single(Replica(Outdated).Find(Job.Id)!.OfKind(CellKind.Intervention));
        Assert.Null(_cluster.AnswerTo(pause));

        _cluster.Give(Current, Outdated, new WorkflowsRefused(Job.Bucket, [Job.Id]));
        _cluster.RunUntil(() => _cluster.AnswerTo(pause) is not null, 10_000);

        Assert.Equal([Job.Id], Quarantined);
        Assert.IsType<Refused>(_cluster.AnswerTo(pause));
    }

    [Fact]
    public void The_only_copy_of_a_write_to_the_new_workflow_survives_a_crash_right_after_the_quarantine()
    {
        Submit();
        var recordsOfCurrent = _cluster.LogOf(Current).Count;
        var definition = Replica(Current).Find(Job.Id)!.Find(CellKind.Definition, default)!;
        var pause = new Cell(
            definition.Key with { Kind = CellKind.Paused }, new HlcTimestamp(definition.Timestamp.Value + 1), definition.Node,
            new Dot(definition.Dot.Writer + 1, 1), CellPayloads.Write(static (ref writer) => writer.Write(true)));
        RestartFrom(_recordsWhenFinished);
        _cluster.Give(Current, Outdated, new PushCells([DeltaFrame.Repair(Job.Bucket, [pause], null)]));
        _cluster.RunFor(3_000);

        // Setting both logs back leaves what a crash after the quarantine's record would have left.
        _cluster.Kill(Current);
        _cluster.Kill(Outdated);
        _cluster.SetLogBack(Current, recordsOfCurrent);
        _cluster.Reboot(Current);
        RestartFrom(RecordsUntilQuarantineOf(pause));
        _cluster.RunFor(3_000);

        Assert.All(_cluster.Replicas.Values.Select(static replica => replica.Find(Job.Id)!), workflow =>
        {
            Assert.Equal(definition.Timestamp, workflow.Created);
            Assert.True(workflow.IsPaused);
        });
    }

    private int RecordsUntilQuarantineOf(Cell cell)
    {
        var store = new CellStore(new HybridLogicalClock());
        var records = 0;
        while (store.Find(Job.Bucket)?.Tombstones.QuarantinedCells.Any(aside => aside.Key == cell.Key) != true)
            store.Recover(_cluster.LogOf(Outdated)[records++]);
        return records;
    }

    private ReplicaCore Replica(int node) => _cluster.Replicas[new NodeId((ulong)node)];

    private void Submit()
    {
        Assert.False(Assert.IsType<Submitted>(_cluster.Ask(Current, Job)).Existing);
        _cluster.RunFor(500);
    }

    private void Approve()
    {
        _cluster.Ask(Current, new SignalCommand("default", Job.Id, "approve", "signal", Loose.Bytes("true")));
        _cluster.RunFor(500);
        Assert.Equal(WorkflowState.Succeeded, Replica(Current).Find(Job.Id)!.Run!.Outcome);
    }

    private void RestartFrom(int records)
    {
        _cluster.SetLogBack(Outdated, records);
        _cluster.Reboot(Outdated);
    }
}
