using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

public sealed class SeenOnlyAfterDurableTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Repair_may_send_a_write_only_once_it_is_synced(bool isSynced)
    {
        var key = new CellKey(new WorkflowId(0, 1), (CellKind)0x9E, new Subkey(1));
        var cell = new Cell(key, HlcTimestamp.From(1, 0), new NodeId(9), new Dot(7, 1), new byte[] { 1 });
        var frame = DeltaFrame.Repair(0, [cell], new DotContext());
        var checker = new SeenOnlyAfterDurableChecker();
        checker.OnRecovered(0, 0);
        checker.OnAppended(0, RecordOf(frame));
        if (isSynced) checker.OnSynced(0, 1);
        checker.OnSent(0, 1, new RepairCells(1, frame, 0, true));
        Assert.Equal(isSynced, checker.FindViolation(null!) is null);
    }

    private static ReadOnlyMemory<byte> RecordOf(DeltaFrame frame)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(2);
        writer.Write(7UL);
        writer.WriteArrayHeader(1);
        DeltaFrameCodec.Write(ref writer, frame);
        writer.Flush();
        return buffer.WrittenMemory;
    }
}
