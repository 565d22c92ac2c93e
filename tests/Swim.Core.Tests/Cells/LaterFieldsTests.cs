using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Tests.Replication.Repair;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>What a later program adds to a stored plan or to a cell is kept to the byte, and keeps nothing from going on.</summary>
public sealed class LaterFieldsTests
{
    private const string Plan =
        """
        {"name":"later","note":{"by":["x",1.50]},
         "tasks":[{"arguments":{"value":1},"id":"a","owner":"me","retry":{"later":5,"max_attempts":2},"tool":"builtin:echo"}]}
        """;

    // Where a field can be added: flat lists, numbers and plain bytes have no place for one.
    public static TheoryData<string> Kinds => [.. Extendable().Select(static cell => cell.Key.Kind.ToString()).Distinct()];

    [Fact]
    public void A_stored_plan_with_fields_that_are_not_known_here_runs_and_stays_as_it_is()
    {
        var cluster = new KernelCluster(3);
        var bytes = Encoding.UTF8.GetBytes(Plan);
        var id = WorkflowId.FromKey("default", "k", bytes, []);
        Assert.IsType<Submitted>(cluster.Ask(1, new SubmitCommand(id, "default", "k", bytes, default, AckLevel.All)));
        var shown = Assert.IsType<Shown>(cluster.Ask(2, new GetCommand("default", id, TimeSpan.FromSeconds(5))));
        Assert.Equal(WorkflowState.Succeeded, shown.View.State);
        foreach (var cells in cluster.Replicas.Values.Select(replica => replica.Find(id)!))
            Assert.Equal(bytes, cells.BytesOf(cells.Submission!.Definition)!.Value.ToArray());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_cell_with_a_field_that_is_not_known_here_is_held_to_the_byte(string kind)
    {
        foreach (var cell in Extendable().Where(cell => cell.Key.Kind.ToString() == kind))
        {
            var later = WithOneMore(cell);
            Assert.True(later.TryCheck());
            Assert.Equal(cell.Payload.Length + 2, later.Payload.Length);
            if (cell.Key.Kind == CellKind.Status) Assert.Equal(cell.Status, later.Status);
        }
    }

    [Fact]
    public void Who_acknowledges_a_cell_with_a_field_that_is_not_known_there_holds_it()
    {
        var pair = new RepairPair();
        var end = WithOneMore(Extendable().First(static cell => cell.Key.Kind == CellKind.AttemptEnd));
        var key = end.Key with { Workflow = new WorkflowId((ulong)RepairPair.Bucket << 52, 1) };
        var cell = new Cell(key, HlcTimestamp.From(1_699_999_999_000, 0), end.Node, new Dot(77, 1), end.Payload);
        pair.Push(0, [cell], 1);
        Assert.True(pair.RunUntilEqual());
        for (var side = 0; side < 2; side++)
            Assert.True(pair[side].Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)?.SameAs(cell));
    }

    [Fact]
    public void An_output_with_a_field_that_is_not_known_here_can_be_shown()
    {
        var tail = new OutputTail("out"u8.ToArray(), "err"u8.ToArray()).Encode();
        var later = OutputTail.Decode((byte[])[(byte)(tail[0] + 1), .. tail[1..], 0xA1, (byte)'x']);
        Assert.Equal("out"u8, later!.StandardOutput.Span);
        Assert.Equal("err"u8, later.StandardError.Span);
    }

    [Fact]
    public void A_submission_without_voters_has_room_for_another_field()
    {
        var cell = CellSamples.All().First(static cell => cell.Key.Kind == CellKind.Definition);
        Assert.Empty(CellPayloads.Definition(cell).Voters);
        byte[] payload = [(byte)(cell.Payload.Span[0] + 2), .. cell.Payload.Span[1..], 0x90, 0xA1, (byte)'x'];
        var later = new Cell(cell.Key, cell.Timestamp, cell.Node, cell.Dot, payload);
        Assert.True(later.TryCheck());
        Assert.Empty(CellPayloads.Definition(later).Voters);
    }

    private static IEnumerable<Cell> Extendable() => CellSamples.All().Where(static cell => cell.Key.Kind switch
    {
        CellKind.Definition => CellPayloads.Definition(cell).Voters.Count > 0,
        CellKind.Status => cell.Status.Detail.StartedUnixMs > 0,
        CellKind.Phase or CellKind.Inputs or CellKind.Chunk => false,
        _ => true,
    });

    private static Cell WithOneMore(Cell cell)
    {
        byte[] payload = [(byte)(cell.Payload.Span[0] + 1), .. cell.Payload.Span[1..], 0xA1, (byte)'x'];
        return new Cell(cell.Key, cell.Timestamp, cell.Node, cell.Dot, payload);
    }
}
