using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The progress that a running attempt has reported. It is kept only in the planner's memory, and never stored.</summary>
/// <param name="Millionths">The completed fraction of the work, from 0 to <see cref="Whole"/>.</param>
/// <param name="Message">A message for people, in at most <see cref="MessageBytesMax"/> bytes.</param>
internal sealed record TaskProgress(int Millionths, string Message)
{
    /// <summary>The value of <c>Millionths</c> that means 100%.</summary>
    public const int Whole = 1_000_000;

    /// <summary>The size limit for <c>Message</c>, in bytes.</summary>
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
