using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api.Schedules;

/// <summary>The fields of the commands and replies about schedules.</summary>
internal static class ScheduleCodec
{
    /// <summary>Only a command that needs language level 3 has an eighth field.</summary>
    public static int FieldsOf(ScheduleCommand command) => command.CountsForOverlap ? 8 : 7;

    public static void Write(ref MessagePackWriter writer, ScheduleCommand command)
    {
        writer.Write(command.Name);
        writer.Write((byte)command.Action);
        command.Timing.Write(ref writer);
        writer.Write(command.Definition.Span);
        writer.Write(command.Input.Span);
        command.Range.Write(ref writer);
        writer.Write(command.RequestId);
        if (command.CountsForOverlap) writer.Write(true);
    }

    public static ScheduleCommand ReadCommand(ref MessagePackReader reader, string @namespace) =>
        new(@namespace, reader.ReadText(1_024), (ScheduleAction)reader.ReadCount((long)ScheduleAction.Backfill))
        {
            Timing = ScheduleTiming.Read(ref reader),
            Definition = reader.ReadBinary(ScheduleCommand.DocumentBytesMax),
            Input = reader.ReadBinary(ScheduleCommand.DocumentBytesMax),
            Range = TickRange.Read(ref reader),
            RequestId = reader.ReadText(1_024),
        };

    public static void Write(ref MessagePackWriter writer, ScheduleShown shown)
    {
        writer.WriteOptional(shown.View, static (ref to, view) => view.Write(ref to));
        writer.Write((byte)shown.Acked);
    }
}
