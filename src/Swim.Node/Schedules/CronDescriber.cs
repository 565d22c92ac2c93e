using System.Globalization;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>
/// Describes a cron expression in English, such as "at 02:00 every day". It works from the parsed values instead of the original text, so
/// the description always matches the actual occurrences.
/// </summary>
internal static class CronDescriber
{
    private const int ClockTimesMax = 6;
    private const string EveryDay = "every day";
    private const string OnlyTriggered = "only when it is triggered";

    private static readonly string[] Ordinals = ["first", "second", "third", "fourth", "fifth"];

    /// <summary>Returns the description, or an empty string if the expression is invalid.</summary>
    public static string Describe(string cron)
    {
        var expression = ScheduleSyntax.Split(cron).Expression;
        if (ScheduleSyntax.IsNever(expression)) return OnlyTriggered;
        if (Timetables.PeriodOf(expression) is { } period) return $"every {DurationText.Of(period)}, counted from the start of 1970 in UTC";
        if (CronPattern.TryCreate(cron, out _)?.Expanded.ToList() is not { } alternatives) return "";
        if (alternatives is not [var first, ..]) return ScheduleSyntax.Split(cron).Dialect.Length > 0 ? OnlyTriggered : "";
        var (clock, days) = (ClockTimesOf(first), alternatives.ConvertAll(DescribeDays));
        var onDays = days.Contains(EveryDay) ? clock is null ? "" : $" {EveryDay}" : $" on {string.Join(", and also on ", days)}";
        var months = first[4] == "*" ? "" : $", in {ListOf(NumbersOf(first[4]), DateTimeFormatInfo.InvariantInfo.GetMonthName)}";
        var years = first.Length == 6 || first[6] == "*" ? "" : $", in the {DescribeValues("year", first[6])}";
        return $"{clock ?? DescribeTimes(first)}{onDays}{months}{years}";
    }

    /// <summary>Describes the day and the weekday of one alternative from <see cref="ICronPattern.Expanded"/>.</summary>
    public static string DescribeDays(string[] fields) => (fields[3], fields[5]) switch
    {
        ("*", "*") => EveryDay,
        (var day, "*") => DescribeDay(day),
        ("*", var weekday) => DescribeWeekday(weekday),
        var (day, weekday) => $"{DescribeDay(day)}, but only on {DescribeWeekday(weekday)}",
    };

    // Returns the times of day, such as "at 09:00 and 17:00", or null if there are too many to list.
    private static string? ClockTimesOf(string[] fields)
    {
        if (fields.Take(3).Contains("*")) return null;
        var times = (
            from hour in NumbersOf(fields[2])
            from minute in NumbersOf(fields[1])
            from second in NumbersOf(fields[0])
            select $"{hour:00}:{minute:00}{(fields[0] == "0" ? "" : $":{second:00}")}").Take(ClockTimesMax + 1).ToList();
        return times.Count > ClockTimesMax ? null : $"at {JoinWithAnd(times)}";
    }

    // Describes the time from the smallest unit to the hours, as in "at second 30 of every minute of hours 9 to 17".
    private static string DescribeTimes(string[] fields)
    {
        (string Field, string Unit)[] units = [(fields[0], "second"), (fields[1], "minute"), (fields[2], "hour")];
        var (parts, isEvery) = (new List<string>(), false);
        foreach (var (field, unit) in units.Skip(fields[0] == "0" ? 1 : 0))
        {
            var every = field == "*" ? $"every {unit}" : parts.Count == 0 && StepOf(field) is { } step ? $"every {step} {unit}s" : null;
            if (every is null) parts.Add($"{(parts.Count == 0 ? "at " : "")}{DescribeValues(unit, field)}");
            else if (!isEvery) parts.Add(every);
            isEvery = every is not null;
        }

        return string.Join(" of ", parts);
    }

    // Returns the step if the field is a constant period, which requires the step to divide 60 evenly.
    private static int? StepOf(string field) =>
        NumbersOf(field) is [0, var step, ..] numbers && numbers.Count * step == 60 && AreEvenlySpaced(numbers) ? step : null;

    private static string DescribeDay(string field) => field switch
    {
        _ when field.Split("W-") is [var day, var days] =>
            $"the day {(days == "1" ? "" : $"that is {days} days ")}before {DescribeDay(day + "W")}",
        ['<', .. var day] => $"{DescribeDay(day)} (or to the last day of a shorter month)",
        "LW" => "the last working day (Monday to Friday) of the month",
        [.. var day, 'W'] => $"the working day (Monday to Friday) nearest to {DescribeDay(day)}",
        "L" => "the last day of the month",
        "L-1" => "the day before the last day of the month",
        ['L', '-', .. var days] => $"the day that is {days} days before the last day of the month",
        _ => $"{DescribeValues("day", field)} of the month",
    };

    private static string DescribeWeekday(string field) => field switch
    {
        [var day, 'L'] => $"the last {NameOfDay(day - '0')} of the month",
        [var day, '#', var nth] => $"the {Ordinals[nth - '1']} {NameOfDay(day - '0')} of the month",
        _ => ListOf([.. NumbersOf(field).Select(static day => day == 0 ? 7 : day).Order()], NameOfDay),
    };

    private static string NameOfDay(int day) => ((DayOfWeek)(day % 7)).ToString();

    private static string DescribeValues(string unit, string field) => NumbersOf(field) switch
    {
        [var number] => $"{unit} {number}",
        [var first, var second, _, _, _, ..] numbers when second - first > 1 && AreEvenlySpaced(numbers) =>
            $"{unit}s {first} to {numbers[^1]} in steps of {second - first}",
        var numbers => $"{unit}s {ListOf(numbers, static number => $"{number}")}",
    };

    // Three or more consecutive numbers are written as a range.
    private static string ListOf(List<int> numbers, Func<int, string> nameOf) => JoinWithAnd(
    [
        .. numbers.Index().GroupBy(static entry => entry.Item - entry.Index, static entry => entry.Item)
            .SelectMany(consecutive => consecutive.Count() > 2
                ? [$"{nameOf(consecutive.First())} to {nameOf(consecutive.Last())}"]
                : consecutive.Select(nameOf)),
    ]);

    private static string JoinWithAnd(List<string> words) =>
        words.Count == 1 ? words[0] : $"{string.Join(", ", words[..^1])} and {words[^1]}";

    private static bool AreEvenlySpaced(List<int> numbers) =>
        numbers.Zip(numbers.Skip(1), static (previous, next) => next - previous).Distinct().Count() == 1;

    private static List<int> NumbersOf(string field) =>
        [.. field.Split(',').Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
}
