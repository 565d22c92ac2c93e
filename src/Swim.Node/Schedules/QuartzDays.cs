using System.Text.RegularExpressions;

namespace Swim.Node.Schedules;

/// <summary>
/// One of the rules by which a Quartz.NET cron expression selects days. A date matches if any rule selects it. In these expressions,
/// <c>L</c> means last, <c>W</c> means the nearest working day, and <c>#</c> selects the nth weekday of the month.
/// </summary>
/// <param name="Day">The rule's day field in <see cref="ICronPattern.Expanded"/>.</param>
/// <param name="Weekday">The rule's weekday field in the same format.</param>
/// <param name="DaysIn">Returns the selected days of a month. Callers ignore days that the month doesn't have.</param>
internal sealed partial record QuartzDays(string Day, string Weekday, Func<QuartzDays.Month, IEnumerable<int>> DaysIn)
{
    private static readonly QuartzField Offset = new("offset from the last day", 0, 30);
    private static readonly QuartzField Week = new("number after '#'", 1, 5);

    /// <exception cref="FormatException">A field is not valid.</exception>
    public static List<QuartzDays> Parse(string day, string weekday)
    {
        List<QuartzDays> rules = IsWildcard(day) ? [] : [.. ParseDayField(day.TrimEnd(','))];
        if (!IsWildcard(weekday)) rules.Add(ParseWeekdayField(weekday));
        return rules.Count > 0 ? rules : [.. ParseDayField("*")];
    }

    private static bool IsWildcard(string field) => field == "?" || field.Split(',').Contains("*");

    private static IEnumerable<QuartzDays> ParseDayField(string field)
    {
        var special = field.Split(',').Where(static item => item is ['L', ..] or [.., 'W']).Distinct().ToList();
        if (field.Split(',').Except(special).ToList() is [_, ..] plain)
        {
            var days = QuartzField.Day.ValuesOf(string.Join(',', plain));
            yield return new(QuartzField.Day.Format(days), "*", _ => days);
        }

        foreach (var item in special)
            yield return item[0] == 'L' ? ParseLastDay(item) : NearestWorkingDayRule(QuartzField.Day.ValueOf(item[..^1]));
    }

    // Unlike the other dialects, Quartz.NET falls back to the last day in a month that is too short. The '<' prefix passes that on to
    // CronDescriber.
    private static QuartzDays NearestWorkingDayRule(int day) =>
        new(day > 28 ? $"<{day}W" : $"{day}W", "*", month => [month.NearestWorkingDay(Math.Min(day, month.Length))]);

    private static QuartzDays ParseLastDay(string item)
    {
        if (LastDay().Match(item) is not { Success: true, Groups: var parts })
            throw new FormatException($"'{item}' is not a valid day: write L, L-3, LW or LW-3.");
        var (offset, shift) = (OffsetOf(parts["offset"]), OffsetOf(parts["shift"]));
        var last = offset == 0 ? "L" : $"L-{offset}";
        if (!item.Contains('W', StringComparison.Ordinal)) return new(last, "*", month => [month.Length - offset]);
        return new(
            shift == 0 ? $"{last}W" : $"{last}W-{shift}", "*",
            month => offset < month.Length ? [Math.Max(1, month.NearestWorkingDay(month.Length - offset) - shift)] : []);

        static int OffsetOf(Group digits) => digits.Success ? Offset.ValueOf(digits.Value) : 0;
    }

    private static QuartzDays ParseWeekdayField(string field)
    {
        if (field.Split('#') is [var name, var number])
        {
            var (weekday, week) = (QuartzField.Weekday.ValueOf(name) - 1, Week.ValueOf(number));
            return new("*", $"{weekday}#{week}", month => month.DaysOn(weekday).Skip(week - 1).Take(1));
        }

        if (field is [_, .., 'L'])
        {
            var weekday = QuartzField.Weekday.ValueOf(field[..^1]) - 1;
            return new("*", $"{weekday}L", month => month.DaysOn(weekday).TakeLast(1));
        }

        var weekdays = Array.ConvertAll(QuartzField.Weekday.ValuesOf(field == "L" ? "SAT" : field), static value => value - 1);
        return new("*", QuartzField.Weekday.Format(weekdays), month => weekdays.SelectMany(month.DaysOn));
    }

    [GeneratedRegex("^L(-(?<offset>[0-9]+))?(W(-(?<shift>[0-9]+))?)?$", RegexOptions.CultureInvariant)]
    private static partial Regex LastDay();

    /// <summary>The calendar of a month, which is fully determined by its length and its first weekday.</summary>
    internal readonly record struct Month(int Length, int FirstWeekday)
    {
        public static Month Of(int year, int month) => new(DateTime.DaysInMonth(year, month), (int)new DateOnly(year, month, 1).DayOfWeek);

        public IEnumerable<int> DaysOn(int weekday)
        {
            for (var day = 1 + ((weekday - FirstWeekday + 7) % 7); day <= Length; day += 7) yield return day;
        }

        public int NearestWorkingDay(int day) => (DayOfWeek)((FirstWeekday + day - 1) % 7) switch
        {
            DayOfWeek.Saturday => day > 1 ? day - 1 : 3,
            DayOfWeek.Sunday => day < Length ? day + 1 : day - 2,
            _ => day,
        };
    }
}
