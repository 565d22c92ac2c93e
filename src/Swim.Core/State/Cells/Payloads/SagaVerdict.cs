using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// A planner's latest decision about a nested saga, such as a loop element that rolls back independently. It is the payload of a
/// <see cref="CellKind.SagaVerdict"/> cell.
/// </summary>
internal enum SagaVerdict : byte
{
    /// <summary>The saga hasn't finished.</summary>
    Open = 0,

    /// <summary>The saga has succeeded, and its effects are kept whatever happens to the enclosing workflow.</summary>
    Kept = 1,

    /// <summary>The saga has finished without success, so its rollback is due.</summary>
    Due = 2,
}

/// <summary>Serializes a <see cref="SagaVerdict"/>.</summary>
internal static class SagaVerdictCodec
{
    public static SagaVerdict Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 1);
        var verdict = (SagaVerdict)reader.ReadByte();
        CellPayloads.Expect(verdict <= SagaVerdict.Due);
        return verdict;
    }

    public static byte[] Encode(SagaVerdict verdict) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(1);
        writer.Write((byte)verdict);
    });
}
