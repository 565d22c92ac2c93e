namespace Swim.Core.Workflows.Control;

/// <summary>Provides the fields of the <c>$RUN</c> variable that express a run's scheduled time in the time zone of its schedule.</summary>
internal static class LocalTimeFields
{
    private const string Time = "local_time", Date = "local_date", Zone = "time_zone";

    public static (string Name, string Value)[] Of(long unixMs, RunZone zone)
    {
        var time = Rfc3339Text.Format(unixMs, zone.OffsetMinutes);
        return [(Time, time), (Date, time.Split('T')[0]), (Zone, zone.Name)];
    }

    /// <summary>Returns true if a well-formed expression reads one of these fields, after a dot or in brackets.</summary>
    public static bool AreNamedIn(string expression) =>
        VariableFieldScanner.FindFields(expression, Variables.Run).Any(static field => field is Time or Date or Zone);
}
