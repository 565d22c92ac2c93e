namespace Swim.Core.Workflows;

/// <summary>Provides the fields of the <c>$RUN</c> variable that express a run's scheduled time in the time zone of its schedule.</summary>
internal static class LocalTimeFields
{
    public static (string Name, string Value)[] Of(long unixMs, RunZone zone)
    {
        var time = Rfc3339Text.Format(unixMs, zone.OffsetMinutes);
        return [("local_time", time), ("local_date", time.Split('T')[0]), ("time_zone", zone.Name)];
    }
}
