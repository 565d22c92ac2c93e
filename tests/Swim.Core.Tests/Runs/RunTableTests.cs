using System.Runtime.CompilerServices;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;
using TaskStatus = Swim.Core.State.TaskStatus;

namespace Swim.Core.Tests.Runs;

/// <summary>What is kept of the runs of all workflows, and for how long.</summary>
public sealed class RunTableTests
{
    private const string Document = """{"name":"d","tasks":[{"id":"a","tool":"builtin:fail","arguments":{"message":"no"}}]}""";
    private static readonly NodeId _node = new(3);
    private readonly RunTable _table = new();
    private readonly CellStore _store;
    private ulong _seq;

    public RunTableTests()
    {
        _store = new CellStore(new HybridLogicalClock()) { WorkflowOpened = _table.Add };
        _store.UseWriter(7);
    }

    [Fact]
    public void Workflows_of_one_document_share_one_definition()
    {
        var (first, second, other) =
            (Submit(Document, "1"), Submit(Document, "2"), Submit(Document.Replace("no", "No", StringComparison.Ordinal), "3"));
        Assert.NotNull(first.Definition);
        Assert.Same(first.Definition, second.Definition);
        Assert.NotSame(first.Definition, other.Definition);
    }

    [Theory]
    [InlineData("changed")]
    [InlineData("ended")]
    [InlineData("about to rest")]
    [Trait("Speed", "Long")]
    public void A_large_run_that_counts_as_freed_is_garbage_at_once(string stage)
    {
        var cells = TakeLargeRun(stage);

        GC.Collect();

        Assert.False(cells.IsAlive);
        Assert.Equal(0, _table.Count);
    }

    [Fact]
    public void The_newest_come_first_and_only_those_behind_a_place()
    {
        var ids = Enumerable.Range(1, 20).Select(i => Submit(Document, $"{i}").Id).Reverse().ToList();
        Assert.Equal(ids, _table.After(ListPlace.Start).Select(static next => next.Place.Id));
        var tenth = _table.After(ListPlace.Start).ElementAt(9).Place;
        Assert.Equal(ids[10..], _table.After(tenth).Select(static next => next.Place.Id));
        Assert.Empty(_table.After(_table.After(ListPlace.Start).Last().Place));
    }

    [Fact]
    public void Only_runs_with_open_tasks_are_to_be_planned()
    {
        var (ended, open) = (Submit(Document, "1"), Submit(Document, "2"));
        Assert.Equal(new[] { ended.Id, open.Id }.Order(), _table.Open);
        Fail(ended);
        Assert.Equal([open.Id], _table.Open);
        Assert.Equal(1, _table.RunningCount);
        Assert.Equal(2, _table.Count);
    }

    [Fact]
    public void What_is_derived_of_a_run_that_ended_is_dropped_soon_and_made_again_when_somebody_asks()
    {
        var cells = Submit(Document, "1");
        var before = cells.Run!;
        Pass(10);
        Assert.True(DerivedRun.Of(cells) is { IsIdleJob: true, HasTaskStates: false });
        Assert.Equal(TaskState.Pending, cells.Run![0]);
        Fail(cells);
        Pass(3);
        Assert.False(DerivedRun.Of(cells).HasTaskStates);
        Assert.Equal(("d", WorkflowState.Failed, 1),
            (DerivedRun.Of(cells).Summary!.Name, DerivedRun.Of(cells).Summary!.Outcome, DerivedRun.Of(cells).Summary!.Failed));
        Assert.False(DerivedRun.Of(cells).HasTaskStates);
        Assert.Equal(WorkflowState.Failed, cells.Run!.Outcome);
        Assert.NotSame(before, cells.Run);
        Pass(3);
        Assert.False(DerivedRun.Of(cells).HasTaskStates);
    }

    [Fact]
    public void A_workflow_that_is_held_no_longer_is_in_no_list()
    {
        var (gone, stays) = (Submit(Document, "1"), Submit(Document, "2"));
        _store.Commit(new Outbox());
        _store.Drop(gone.Bucket);
        Assert.Equal([stays.Id], _table.After(ListPlace.Start).Select(static next => next.Place.Id));
        Assert.Equal([stays.Id], _table.Open);
        Assert.Equal(1, _table.Count);
    }

    private void Pass(int seconds)
    {
        for (; seconds > 0; seconds--) _table.OnTick(new Now((long)++_seq * TimeSpan.TicksPerSecond, 0));
    }

    private WorkflowCells Submit(string document, string key)
    {
        var submit = KernelCluster.Submission(document, key);
        var value = new DefinitionValue("default", key, AckLevel.K, Blob.Of(submit.Definition), Blob.Of(default));
        _store.Write(_node, Timestamp(), new CellKey(submit.Id, CellKind.Definition, default), CellPayloads.Encode(value));
        return _store.Find(submit.Id)!;
    }

    // It is a method of its own, so that no local variable of the test keeps the cells.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference TakeLargeRun(string stage)
    {
        var cells = Submit(Document, "1");
        cells.ChargeMemory(1 << 20);
        Assert.NotNull(cells.Run);
        Fail(cells);
        if (stage != "changed") Assert.Empty(_table.Open);
        if (stage == "about to rest") _table.OnTick(new Now(1, 1));
        cells.OwningBucket!.RemoveWorkflow(cells.Id);
        return new WeakReference(cells);
    }

    private void Fail(WorkflowCells cells)
    {
        var status = new TaskStatus(0, TaskState.Failed, 1, Timestamp(), _node, TaskStatusDetail.Empty);
        _store.Write(_node, status.Timestamp, new CellKey(cells.Id, CellKind.Status, new Subkey(0)), CellPayloads.Encode(status));
    }

    private HlcTimestamp Timestamp() => HlcTimestamp.From(1_700_000_000_000 + (long)++_seq, 0);
}
