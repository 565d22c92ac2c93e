using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The time zone of a scheduled run, and the zone's offset from UTC at the scheduled time. It is stored with the run, so that neither the
/// time zone rules of another node nor a later change to the schedule can alter it.
/// </summary>
internal sealed record RunZone(string Name, int OffsetMinutes)
{
    private const int OffsetMinutesMax = 24 * 60;

    /// <summary>The zone of a workflow that no schedule has started.</summary>
    internal static readonly RunZone Utc = new("UTC", 0);

    internal static RunZone Read(ref MessagePackReader reader)
    {
        var zone = reader.ReadFields(2, static (ref from) => new RunZone(from.ReadText(1_024), from.ReadInt32()));
        Malformed.ThrowUnless(zone.OffsetMinutes is > -OffsetMinutesMax and < OffsetMinutesMax, "an offset is less than a day");
        return zone;
    }

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(Name);
        writer.Write(OffsetMinutes);
    }
}
