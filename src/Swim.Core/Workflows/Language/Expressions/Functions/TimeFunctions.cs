namespace Swim.Core.Workflows;

/// <summary>
/// The functions of the expression language that create timestamps and durations, and extract their parts. Only fixed offsets are supported
/// as time zones, because the rules of named zones differ between machines.
/// </summary>
internal static class TimeFunctions
{
    private const int ParseSteps = 30;

    public static readonly Function[] All =
    [
        new("timestamp", [ValueKinds.Text | ValueKinds.Int | ValueKinds.Timestamp], call => ToTimestamp(call[0])) { Steps = ParseSteps },
        new("duration", [ValueKinds.Text | ValueKinds.Duration], ToDuration),
        PartFunction("getFullYear", timestamp => timestamp.Date.Year),
        PartFunction("getMonth", timestamp => timestamp.Date.Month - 1),
        PartFunction("getDate", timestamp => timestamp.Date.Day),
        PartFunction("getDayOfMonth", timestamp => timestamp.Date.Day - 1),
        PartFunction("getDayOfWeek", timestamp => (int)timestamp.Date.DayOfWeek),
        PartFunction("getDayOfYear", timestamp => timestamp.Date.DayOfYear - 1),
        PartFunction("getHours", timestamp => timestamp.Time.Hour, nanos => nanos / DurationValue.Hour),
        PartFunction("getMinutes", timestamp => timestamp.Time.Minute, nanos => nanos / DurationValue.Minute),
        PartFunction("getSeconds", timestamp => timestamp.Time.Second, nanos => nanos / DurationValue.Second),
        PartFunction(
            "getMilliseconds", timestamp => timestamp.Time.Millisecond, nanos => nanos % DurationValue.Second / DurationValue.Millisecond),
    ];

    private static Value ToTimestamp(Value value) => value switch
    {
        TextValue text => TimestampValue.Parse(text.Text),
        IntValue seconds => TimestampValue.FromUnix(seconds.Integer),
        _ => value,
    };

    private static Value ToDuration(FunctionCall call)
    {
        if (call[0] is not TextValue { Text: var text }) return call[0];
        call.Budget.Spend(4L * text.Length);
        return DurationValue.Parse(text);
    }

    /// <summary>Creates a function that extracts one part of a timestamp or, if <c>ofDuration</c> is given, of a duration.</summary>
    private static Function PartFunction(string name, Func<TimestampValue, long> ofTimestamp, Func<long, long>? ofDuration = null)
    {
        return new(name, [ofDuration is null ? ValueKinds.Timestamp : ValueKinds.Time, ValueKinds.Text], Read)
        {
            OptionalCount = 1,
            Steps = 12,
        };

        Value Read(FunctionCall call) => (call.Count == 2 ? InZone(call[0], call.Text(1)) : call[0]) switch
        {
            TimestampValue local => ofTimestamp(local),
            DurationValue duration => ofDuration!(duration.Nanos),
            var failure => failure,
        };
    }

    private static Value InZone(Value value, string zone)
    {
        if (value is not TimestampValue time) return new ErrorValue("A duration has no time zone");
        if (zone == "UTC") return time;
        return TimestampValue.ReadOffset(zone) is { } offset
            ? TimestampValue.Checked(time.Nanos + offset)
            : ErrorValue.IsNot(
                zone, "'UTC' or an offset like '+02:00'; named time zones are left out, as nodes may disagree on their rules");
    }
}
