using MessagePack;

namespace Swim.Core.Cells;

/// <summary>What a planner has last found of an element that is a saga. The value of <see cref="CellKind.SagaVerdict"/>.</summary>
internal enum SagaVerdict : byte
{
    /// <summary>It has not ended.</summary>
    Open = 0,

    /// <summary>It has succeeded, and stays whatever happens around it.</summary>
    Kept = 1,

    /// <summary>It has ended without success.</summary>
    Due = 2,
}

/// <summary>The bytes of a <see cref="SagaVerdict"/>.</summary>
internal static class SagaVerdicts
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
