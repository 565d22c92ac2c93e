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
        var frame = CreateFrame();
        var checker = new SeenOnlyAfterDurableChecker();
        checker.OnRecovered(0, 0);
        checker.OnAppended(0, RecordOf(frame));
        if (isSynced) checker.OnSynced(0, 1);
        checker.OnSent(0, 1, new RepairCells(1, frame, 0, true));
        Assert.Equal(isSynced, checker.FindViolation(null!) is null);
    }

    [Theory, InlineData(0, false), InlineData(1, true), InlineData(2, true), InlineData(3, false)]
    public void A_dropped_copy_may_be_acknowledged_until_the_sync_of_the_drop(int syncs, bool isAllowed)
    {
        var drop = new LogRecordBuilder();
        drop.AddDrop(0, 0);
        var checker = new SeenOnlyAfterDurableChecker();
        checker.OnRecovered(0, 0);
        checker.OnAppended(0, RecordOf(CreateFrame()));
        checker.OnAppended(0, drop.Close(7, [], HlcTimestamp.Zero).Record);
        checker.OnAppended(0, RecordOf(DeltaFrame.Repair(1, [], new DotContext())));
        checker.OnAppended(0, RecordOf(CreateFrame()));
        for (; syncs > 0; syncs--) checker.OnSynced(0, 1);
        checker.OnSent(0, 1, new PushAck(0, 7, 1));
        Assert.Equal(isAllowed, checker.FindViolation(null!) is null);
    }

    private static DeltaFrame CreateFrame()
    {
        var key = new CellKey(new WorkflowId(0, 1), (CellKind)0x9E, new Subkey(1));
        var cell = new Cell(key, HlcTimestamp.From(1, 0), new NodeId(9), new Dot(7, 1), new byte[] { 1 });
        return DeltaFrame.Repair(0, [cell], new DotContext());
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
