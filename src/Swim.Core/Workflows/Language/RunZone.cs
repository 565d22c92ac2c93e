using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The time zone of a schedule, and how far its clocks were ahead of UTC at the tick of a run. It is stored with the run, so neither
/// another owner's rules nor a later change of the schedule alter it.
/// </summary>
public sealed record RunZone(string Name, int OffsetMinutes)
{
    /// <summary>The language level from which runs have it.</summary>
    public const int Level = 3;

    private const int OffsetMinutesMax = 24 * 60;

    /// <summary>That of a workflow without a schedule.</summary>
    internal static readonly RunZone Utc = new("UTC", 0);

    internal static RunZone Read(ref MessagePackReader reader)
    {
        var zone = reader.ReadFields(2, static (ref from) => new RunZone(from.ReadText(1_024), from.ReadInt32()));
        Malformed.Unless(zone.OffsetMinutes is > -OffsetMinutesMax and < OffsetMinutesMax, "an offset is less than a day");
        return zone;
    }

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(Name);
        writer.Write(OffsetMinutes);
    }
}
