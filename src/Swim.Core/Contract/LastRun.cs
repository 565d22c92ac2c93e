using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Identifies the newest run of a schedule, whether an occurrence or a manual trigger started it. It is used only for display.
/// </summary>
/// <param name="Id">The run's ID.</param>
/// <param name="UnixMs">The time at which the run was submitted.</param>
/// <param name="Scheduled">
/// The last run that an occurrence had started (<see cref="ScheduleProgress.Run"/>) when this value was recorded. If that run has changed
/// since, an occurrence has started a newer run than <c>Id</c>.
/// </param>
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
