using MessagePack;

namespace Swim.Core.State;

/// <summary>Says when to wake one dormant run. Counts read tickets too, because they are much smaller than rows.</summary>
/// <param name="WakeMs">See <see cref="IdleMark.WakeMs"/>.</param>
/// <param name="CreatedMs">The submission time, in Unix milliseconds.</param>
/// <param name="Bucket">The run's bucket.</param>
/// <param name="Ordinal">The ordinal of the run's archive entry.</param>
/// <param name="Kind">The index of the run's <c>WaitKind</c> in the file's list.</param>
/// <param name="KeyHash">See <see cref="IdleMark.KeyHash"/>.</param>
/// <param name="MemoryBytes">The memory that the run took before it became dormant.</param>
internal readonly record struct WakeTicket(long WakeMs, long CreatedMs, int Bucket, int Ordinal, int Kind, uint KeyHash, int MemoryBytes)
{
    public static WakeTicket Read(ref MessagePackReader reader, in WakeTicket previous) => new(
        previous.WakeMs + reader.ReadInt64(), previous.CreatedMs + reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt32(),
        reader.ReadInt32(), reader.ReadUInt32(), reader.ReadInt32());

    /// <summary>Writes the ticket. Its times are relative to those of the previous ticket in the block, to take fewer bytes.</summary>
    public void Write(ref MessagePackWriter writer, in WakeTicket previous)
    {
        writer.Write(WakeMs - previous.WakeMs);
        writer.Write(CreatedMs - previous.CreatedMs);
        writer.Write(Bucket);
        writer.Write(Ordinal);
        writer.Write(Kind);
        writer.Write(KeyHash);
        writer.Write(MemoryBytes);
    }
}
