using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Describes the wake-up tickets in a history file of dormant runs. Each entry has one ticket, and the tickets are sorted by their time.
/// </summary>
/// <param name="FirstBlock">The index of the block that lists the kinds of waits. The blocks of tickets follow it.</param>
/// <param name="BlockCount">The number of blocks of tickets.</param>
/// <param name="FirstWakeMs">The time of the first ticket, in Unix milliseconds.</param>
/// <param name="LastWriteMs">The latest timestamp of any cell in the file.</param>
internal sealed record TicketSection(int FirstBlock, int BlockCount, long FirstWakeMs, long LastWriteMs)
{
    private const int Fields = 4;

    public static TicketSection Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        return new TicketSection(reader.ReadIndex(), reader.ReadIndex(), reader.ReadCount(), reader.ReadCount());
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(FirstBlock);
        writer.Write(BlockCount);
        writer.Write(FirstWakeMs);
        writer.Write(LastWriteMs);
    }
}
