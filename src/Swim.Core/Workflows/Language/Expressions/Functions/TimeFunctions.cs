using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>
/// The functions of the expression language that create timestamps and durations, and extract their parts. Only fixed offsets are supported
/// as time zones, because the rules of named zones differ between machines.
/// </summary>
internal static class TimeFunctions
{
    private const int ParseSteps = 30;

    public static readonly Function[] All =
    [
        new("timestamp", [Kinds.Text | Kinds.Int | Kinds.Timestamp], call => ToTimestamp(call[0])) { Steps = ParseSteps },
        new("duration", [Kinds.Text | Kinds.Duration], ToDuration),
        Part("getFullYear", at => at.Date.Year),
        Part("getMonth", at => at.Date.Month - 1),
        Part("getDate", at => at.Date.Day),
        Part("getDayOfMonth", at => at.Date.Day - 1),
        Part("getDayOfWeek", at => (int)at.Date.DayOfWeek),
        Part("getDayOfYear", at => at.Date.DayOfYear - 1),
        Part("getHours", at => at.Time.Hour, nanos => nanos / DurationValue.Hour),
        Part("getMinutes", at => at.Time.Minute, nanos => nanos / DurationValue.Minute),
        Part("getSeconds", at => at.Time.Second, nanos => nanos / DurationValue.Second),
        Part("getMilliseconds", at => at.Time.Millisecond, nanos => nanos % DurationValue.Second / DurationValue.Millisecond),
    ];

    private static Value ToTimestamp(Value value) => value switch
    {
        TextValue text => TimestampValue.Parse(text.Text),
        IntValue seconds => TimestampValue.FromUnix(seconds.Whole),
        _ => value,
    };

    private static Value ToDuration(Call call)
    {
        if (call[0] is not TextValue { Text: var text }) return call[0];
        call.Budget.Spend(4L * text.Length);
        return DurationValue.Parse(text);
    }

    /// <summary>Creates a function that extracts one part of a timestamp or, if <c>ofDuration</c> is given, of a duration.</summary>
    private static Function Part(string name, Func<TimestampValue, long> ofTimestamp, Func<long, long>? ofDuration = null)
    {
        return new(name, [ofDuration is null ? Kinds.Timestamp : Kinds.Time, Kinds.Text], Read) { Optional = 1, Steps = 12 };

        Value Read(Call call) => (call.Count == 2 ? InZone(call[0], call.Text(1)) : call[0]) switch
        {
            TimestampValue local => ofTimestamp(local),
            DurationValue duration => ofDuration!(duration.Nanos),
            var failure => failure,
        };
    }

    private static Value InZone(Value value, string zone)
    {
        if (value is not TimestampValue time) return new Failure("A duration has no time zone");
        if (zone == "UTC") return time;
        return TimestampValue.ReadOffset(zone) is { } offset
            ? TimestampValue.Checked(time.Nanos + offset)
            : Failure.IsNot(zone, "'UTC' or an offset like '+02:00'; named time zones are left out, as nodes may disagree on their rules");
    }
}
