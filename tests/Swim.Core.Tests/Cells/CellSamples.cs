using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Tests.Cells;

/// <summary>Cells of every kind that the first release has, in each of their forms.</summary>
internal static class CellSamples
{
    private static readonly WorkflowId Workflow = new(0x0011223344556677, 0x99AABBCCDDEEFF00);
    private static readonly NodeId Node = new(0x5EED_0000_0000_0001);

    public static IEnumerable<Cell> All()
    {
        var (small, large) = (Blob.Of("{}"u8.ToArray()), Blob.Of(new byte[Blob.InlineBytesMax + 1]));
        var definition = new DefinitionValue("default", "key", AckLevel.K, small, Blob.Of(default));
        yield return Of(CellKind.Definition, default, CellPayloads.Encode(definition));
        definition = new DefinitionValue("default", "", AckLevel.All, large, small) { Voters = [new NodeId(7), Node] };
        yield return Of(CellKind.Definition, default, CellPayloads.Encode(definition));
        yield return Of(CellKind.Phase, default, CellPayloads.Encode(WorkflowPhase.Cancelling));
        yield return Of(
            CellKind.Tombstone, default, CellPayloads.Encode(new TombstoneValue(new HlcTimestamp(900), WorkflowState.Partial)));
        yield return Of(
            CellKind.MemberRemoved, new Subkey(7, 3), SystemCells.Encode(new Removal(new NodeId(7), 3, Node, 1_700_000_000_000)));
        yield return Status(TaskState.Claimed, TaskStatusDetail.Empty with { Executor = Node, ExecutorEpoch = 3 });
        var ran = TaskStatusDetail.Empty with { Executor = Node };
        yield return Status(TaskState.Succeeded, ran with { Result = new Dot(5, 4), StartedUnixMs = 1_700_000_000_000 });
        yield return Status(
            TaskState.RetryWait, ran with { Failure = new TaskFailure("CODE", "why", true), RetryAtUnixMs = 1_700_000_000_500 });
        yield return Status(TaskState.Cancelled, TaskStatusDetail.Empty);
        var end = new AttemptEndValue(true, new TaskFailure("LOST", "The executor was lost.", true));
        yield return Of(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(3, 1, 2, Node), CellPayloads.Encode(end));
        yield return Of(
            CellKind.Result, CellPayloads.ResultKey(3, new Dot(5, 6)), RunPayloads.Encode(new ResultValue(1, 2, Node, 77, small)));
        var inputs = new InputsValue(Node, [new TaskInput(0, new Dot(5, 1), 9), new TaskInput(2, new Dot(5, 2), 8)]);
        yield return Of(CellKind.Inputs, RunPayloads.InputsKey(3, 1, 2, 77, Node), RunPayloads.Encode(inputs));
        yield return Of(CellKind.Duplicate, CellPayloads.AttemptEndKey(3, 1, 2, Node), RunPayloads.Encode(new DuplicateValue(77, 9)));
        yield return Of(CellKind.Chunk, large.KeyOf(0), new byte[] { 1, 2, 3 });
    }

    private static Cell Status(TaskState state, TaskStatusDetail detail) =>
        Of(CellKind.Status, new Subkey(3),
            CellPayloads.Encode(new Swim.Core.State.TaskStatus(1, state, 2, new HlcTimestamp(1_000), Node, detail)));

    private static Cell Of(CellKind kind, Subkey subkey, byte[] payload) =>
        new(new CellKey(Workflow, kind, subkey), new HlcTimestamp(1_000), Node, new Dot(5, 6), payload);
}
