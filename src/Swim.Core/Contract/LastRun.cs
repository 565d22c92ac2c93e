using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The newest run of a schedule, whether an occurrence or a trigger started it.</summary>
/// <param name="Id">The run.</param>
/// <param name="UnixMs">When it was submitted.</param>
/// <param name="Scheduled">The value of <see cref="ScheduleProgress.Run"/> at that time. Once that changes, there is a newer run.</param>
internal readonly record struct LastRun(WorkflowId Id, long UnixMs, WorkflowId Scheduled)
{
    public static LastRun Read(ref MessagePackReader reader) =>
        reader.ReadFields(3, static (ref from) => new LastRun(from.ReadId(), from.ReadCount(), from.ReadId()));

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(3);
        writer.WriteId(Id);
        writer.Write(UnixMs);
        writer.WriteId(Scheduled);
    }
}
