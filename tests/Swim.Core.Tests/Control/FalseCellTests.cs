using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;
using TaskStatus = Swim.Core.State.TaskStatus;

namespace Swim.Core.Tests.Control;

/// <summary>Cells that decode and cannot be true. No node builds on them, and all go on.</summary>
public sealed class FalseCellTests
{
    private const string Loop = "{tasks:[{id:t, foreach:[1], after(2000, $ITEM)}]}";
    private const string Saga = "{tasks:[{id:a, echo(1), compensate:{echo(undo)}}, {id:w, depends_on:[a], after(2000, 1)}, "
        + "{id:b, depends_on:[w], fail()}]}";

    private readonly FlowCluster _cluster = new();
    private ulong _writes;

    private WorkflowCells Root => Cells(_cluster.Id);

    private WorkflowCells Child => Root.ChildOf(0)!;

    [Theory]
    [InlineData("itself as parent")]
    [InlineData("a task that is not there")]
    [InlineData("another root")]
    [InlineData("an undo that is none")]
    public void A_child_with_an_impossible_lineage_is_never_planned(string lie)
    {
        _cluster.Submit(Loop).Pass(500);
        var lineage = Child.Lineage! with { Task = lie == "a task that is not there" ? 9 : 0 };
        var id = new WorkflowId(Lineage.PlaceOf(_cluster.Id, lineage.Task, 0), 7);
        Tell(CopyOfChild(id, lie switch
        {
            "itself as parent" => lineage with { Parent = id },
            "another root" => lineage with { Root = Child.Id },
            "an undo that is none" => lineage with { Covers = 1 },
            _ => lineage,
        }));
        Assert.IsType<HistoryShown>(_cluster.Nodes.Ask(1, new HistoryCommand("default", _cluster.Id, default, 100)));
        Assert.Equal(WorkflowState.Succeeded, _cluster.End().State);
        Assert.Empty(Cells(id).OfKind(CellKind.Status));
    }

    [Fact]
    public void A_chain_of_children_ends_at_the_greatest_depth()
    {
        _cluster.Submit(Loop).Pass(500);
        var (chain, cells) = (new List<WorkflowId> { _cluster.Id }, new List<Cell>());
        for (var depth = 1; depth <= LineageValidator.DepthMax + 1; depth++)
        {
            chain.Add(new WorkflowId(Lineage.PlaceOf(chain[^1], 0, 0), 7));
            cells.AddRange(CopyOfChild(chain[^1], Child.Lineage! with { Parent = chain[^2] }));
        }

        Tell([.. cells]);
        Assert.NotNull(Cells(chain[^2]).Parent);
        Assert.Null(Cells(chain[^1]).Parent);
    }

    [Fact]
    public void What_runs_keeps_its_document_and_its_place_in_the_tree()
    {
        _cluster.Submit(Loop).Pass(500);
        var other = Root.Submission! with { Definition = Blob.Of(Loose.Canonical("{tasks:[{id:other, echo(2)}]}")) };
        var circle = (Child.Lineage! with { Parent = Child.Id }).Encode();
        Tell(
            False(_cluster.Id, CellKind.Definition, default, CellPayloads.Encode(other), new HlcTimestamp(Root.Created.Value - 1)),
            False(_cluster.Id, CellKind.Lineage, default, circle),
            False(Child.Id, CellKind.Lineage, default, circle));
        Loose.Equal("[1]", _cluster.End().Tasks[0].Output);
        // By now it is read from the cells again.
        Assert.Equal("t", _cluster.Pass(5_000).Show().Tasks[0].Id);
    }

    [Theory]
    [InlineData(int.MaxValue, 1)]
    [InlineData(0, int.MaxValue)]
    public void A_retry_does_not_raise_the_highest_generation_or_attempt(int generation, int attempt)
    {
        _cluster.Submit("{tasks:[{id:t, after(9000, 1)}]}").Pass(500);
        Tell(Status(generation, TaskState.Failed, attempt, TaskStatusDetail.Empty));
        Assert.Equal("IMPOSSIBLE_STATE", Retry().Code);
    }

    [Fact]
    public void A_retry_does_not_raise_the_highest_generation_of_a_workflow()
    {
        _cluster.Submit("{tasks:[{id:t, fail()}]}").End();
        var entry = new PhaseEntry(PhaseEntry.GenerationMax, WorkflowPhase.Active, StopCause.None);
        Tell(False(_cluster.Id, CellKind.PhaseEntered, entry.Key, entry.Encode()));
        Assert.Equal("IMPOSSIBLE_STATE", Retry().Code);
    }

    [Theory]
    [InlineData("echo(1), until:`$OUTPUT[t] == 2`", int.MaxValue, TaskState.RetryWait, 0, null)]
    [InlineData("after(9000, 1)", 1, TaskState.RetryWait, int.MaxValue, null)]
    [InlineData("foreach:[1], after(9000, 1)", 1, TaskState.Pending, 5, null)]
    [InlineData("foreach:[1], after(9000, 1)", 1, TaskState.RetryWait, 2, null)]
    [InlineData("foreach:[1], after(9000, 1)", 1, TaskState.Claimed, 1, null)]
    [InlineData("foreach:[1], after(9000, 1)", 1, TaskState.Running, 1, -1)]
    [InlineData("after(9000, 1)", 1, TaskState.Running, 1, 0)]
    [Trait("Speed", "Long")]
    internal void A_task_with_an_impossible_status_is_left_as_it_is(string task, int generation, TaskState state, int attempt, int? round)
    {
        _cluster.Submit($"{{tasks:[{{id:t, {task}}}]}}").Pass(500);
        var follows = ControlStatus.Encode(new ChildTarget(default, round ?? 0)) with { StartedUnixMs = 1 };
        var lie = Status(generation, state, attempt, round is null ? TaskStatusDetail.Empty : follows);
        Tell(lie);
        _cluster.Pass(70_000);
        Assert.True(lie.SameAs(Root.Find(CellKind.Status, default)!));
    }

    [Fact]
    public void A_retry_in_a_generation_to_come_does_not_lift_the_limit_of_rounds()
    {
        _cluster.Submit("{tasks:[{id:t, after(1000, 1), until:`$OUTPUT[t] == 2`, every:0s, max_rounds:3}]}").Pass(500);
        Tell(False(_cluster.Id, CellKind.Reopened, Generations.KeyOf(0, 1_000_000, 0, 0), NotePayload.Encode("")));
        Assert.Equal(FlowCodes.TooManyRounds, _cluster.End().Tasks[0].Failure?.Code);
    }

    [Fact]
    public void A_child_waits_only_a_minute_for_its_parent_to_be_reopened()
    {
        _cluster.Submit("{tasks:[{id:t, foreach:[1, 2], max_concurrency:1, after(2000, $ITEM)}]}").Pass(500);
        var entry = new PhaseEntry(1, WorkflowPhase.Active, StopCause.None) { ParentGeneration = 1 };
        Tell(False(Child.Id, CellKind.PhaseEntered, entry.Key, entry.Encode()));
        Assert.Single(_cluster.Pass(50_000).Starts);
        Assert.Equal(WorkflowState.Succeeded, _cluster.End().State);
    }

    [Fact]
    public void A_retry_that_was_due_before_all_time_starts_at_once()
    {
        _cluster.Submit("{tasks:[{id:t, after(2000, 1)}]}").Pass(500);
        Push(Status(0, TaskState.RetryWait, 1, TaskStatusDetail.Empty with { RetryAtUnixMs = long.MinValue / 2 }));
        Assert.Equal(2, _cluster.Pass(500).Show().Tasks[0].Attempt);
    }

    [Fact]
    public void An_effect_with_more_inputs_than_its_task_has_gets_no_undo()
    {
        _cluster.Submit(Saga).Pass(500);
        var effect = Root.OfKind(CellKind.Effect).First().Key.Subkey;
        // The fact fits into a cell. The lineage of its undo would not.
        var fact = new AttemptFact(EffectFactKind.Succeeded, _cluster.Id, 0, 0, 0) { InputOutcomes = [.. new DependencyOutcome[16_372]] };
        Tell(False(_cluster.Id, CellKind.Effect, effect with { C = 1 }, fact.Encode(), Root.Created));
        Assert.Equal(WorkflowState.Failed, _cluster.End().State);
        Assert.DoesNotContain("undo", _cluster.Values);
    }

    [Fact]
    public void A_result_that_names_its_own_workflow_as_child_gives_no_values()
    {
        _cluster.Submit("{tasks:[{id:t, foreach:[1], after(9000, 1)}], output:$OUTPUT[t]}").Pass(500);
        var result = new ResultValue(0, 1, NodeId.None, 0, Blob.Of(Loose.Bytes($"{{child:`{_cluster.Id}`}}"))) { RefersToChild = true };
        var dot = new Dot(99, _writes + 1);
        Tell(
            False(_cluster.Id, CellKind.Result, CellPayloads.ResultKey(0, dot), RunPayloads.Encode(result)),
            Status(0, TaskState.Succeeded, 1, TaskStatusDetail.Empty with { Result = dot }));
        var values = new FlowValueResolver();
        values.Resolve(Root.Definition!.Output, new ValueScope(Root, 0));
        Assert.Equal(FlowCodes.NotHereYet, values.Failure);
    }

    [Fact]
    public void A_fact_that_names_the_saga_as_its_own_undo_changes_nothing()
    {
        _cluster.Submit(Saga).End();
        var effect = Root.OfKind(CellKind.Effect).First().Key.Subkey;
        var fact = new UndoFact(EffectFactKind.UndoStarted, UndoFact.CoversSuccess, 1, _cluster.Id);
        Tell(False(_cluster.Id, CellKind.Effect, effect with { C = 1 }, fact.Encode()));
        Assert.Equal(WorkflowState.Failed, _cluster.Pass(1_000).Show().State);
        Assert.Single(_cluster.Values, "undo");
    }

    [Fact]
    [Trait("Counter", "swim_cells_rejected_total")]
    public void A_tombstone_in_the_system_bucket_is_refused()
    {
        var tombstone = CellPayloads.Encode(new TombstoneValue(default, WorkflowState.Succeeded));
        var frame = DeltaFrame.Repair(Buckets.System, [False(SystemCells.Id, CellKind.Tombstone, default, tombstone)], null);
        for (var node = 1; node <= 3; node++) _cluster.Nodes.Give((node % 3) + 1, node, new PushCells([frame]));
        Assert.All(_cluster.Pass(10).Nodes.Replicas.Values, static replica => Assert.Equal(1, replica.MalformedCount));
        // A loop needs the language level, which is written there.
        Assert.Equal(WorkflowState.Succeeded, _cluster.Submit(Loop).End().State);
    }

    private WorkflowCells Cells(WorkflowId id) => _cluster.Nodes.Replicas[new NodeId(1)].Find(id)!;

    private Refused Retry() => Assert.IsType<Refused>(_cluster.Nodes.Ask(1, new RetryCommand("default", _cluster.Id) { RequestId = "r" }));

    private Cell[] CopyOfChild(WorkflowId id, Lineage lineage) =>
    [
        False(id, CellKind.Definition, default, Child.Find(CellKind.Definition, default)!.Payload.ToArray()),
        False(id, CellKind.Plan, default, Child.Find(CellKind.Plan, default)!.Payload.ToArray()),
        False(id, CellKind.Lineage, default, lineage.Encode()),
    ];

    private Cell Status(int generation, TaskState state, int attempt, TaskStatusDetail detail) =>
        False(_cluster.Id, CellKind.Status, default, CellPayloads.Encode(new TaskStatus(generation, state, attempt, default, default, detail)));

    private Cell False(WorkflowId id, CellKind kind, Subkey subkey, byte[] payload, HlcTimestamp? stamp = null) => new(
        new CellKey(id, kind, subkey), stamp ?? HlcTimestamp.From(_cluster.Nodes.NowMs, 0), new NodeId(3), new Dot(99, ++_writes), payload);

    private void Push(params Cell[] lies)
    {
        var push = new PushCells([DeltaFrame.Repair(Root.Bucket, [.. lies.OrderBy(static cell => cell.Key)], null)]);
        for (var node = 1; node <= 3; node++) _cluster.Nodes.Give((node % 3) + 1, node, push);
        _cluster.Pass(10);
    }

    private void Tell(params Cell[] lies)
    {
        Push(lies);
        foreach (var replica in _cluster.Nodes.Replicas.Values)
            Assert.All(lies, lie => Assert.True(replica.Find(lie.Key.Workflow)?.Find(lie.Key.Kind, lie.Key.Subkey)?.SameAs(lie)));
    }
}
