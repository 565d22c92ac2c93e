using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>How far a running attempt says that it is. Kept in the planner's memory only.</summary>
/// <param name="Millionths">0 to <see cref="Whole"/>.</param>
/// <param name="Message">For people; at most <see cref="MessageBytesMax"/>.</param>
public sealed record TaskProgress(int Millionths, string Message)
{
    /// <summary>All of the work.</summary>
    public const int Whole = 1_000_000;

    /// <summary>Bytes of a message.</summary>
    public const int MessageBytesMax = 256;

    internal static void Write(ref MessagePackWriter writer, TaskProgress? progress)
    {
        if (progress is null)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(2);
        writer.Write(progress.Millionths);
        writer.Write(progress.Message);
    }

    internal static TaskProgress? Read(ref MessagePackReader reader) => reader.TryReadNil()
        ? null
        : reader.ReadFields(2, static (ref from) => new TaskProgress((int)from.ReadCount(Whole), from.ReadText(MessageBytesMax)));
}
