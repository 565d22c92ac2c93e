using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>What somebody did to a workflow by hand, who, why, and to how many tasks.</summary>
internal sealed record Intervention(HistoryKind Kind, string By, string Reason, int Tasks)
{
    public static Subkey KeyOf(OperateCommand command) => new(StableHash.Of(command.RequestId), command switch
    {
        PauseCommand pause => pause.IsPaused ? 1UL : 2,
        RollbackCommand => 3,
        WaiveCommand => 4,
        RescheduleCommand => 5,
        ForceCancelCommand => 6,
        _ => 0,
    });

    public static Intervention Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 4);
        return new Intervention((HistoryKind)reader.ReadByte(), reader.ReadText(), reader.ReadText(), reader.ReadIndex());
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(4);
        writer.Write((byte)Kind);
        writer.Write(By);
        writer.Write(Reason);
        writer.Write(Tasks);
    });
}

/// <summary>The payload of a cell whose key says all that counts: a few words for the history.</summary>
internal static class Note
{
    public static byte[] Encode(string text) => CellPayloads.Write((ref writer) => writer.WriteTexts([text]));

    public static string Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 1);
        return reader.ReadText();
    }
}
