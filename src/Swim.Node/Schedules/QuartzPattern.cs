using System.Numerics;

namespace Swim.Node.Schedules;

/// <summary>
/// A cron expression with the semantics of Quartz.NET 4. It has its own implementation, because the Cronos library can't express years, or
/// lists that contain L and W.
/// </summary>
internal sealed class QuartzPattern : ICronPattern
{
    private const int DaySeconds = 86_400;

    // The rarest date, a given weekday on February 29, recurs within 40 years.
    private const int SearchedYears = 41;

    private readonly int[] _seconds, _minutes, _hours, _months;
    private readonly int[]? _years;
    private readonly List<QuartzDays> _rules;

    // A cache of the selected days as a bitmask, for each of the 28 calendars that a month can have. Bit 0 marks an entry as computed.
    private readonly uint[] _days = new uint[28];

    /// <exception cref="FormatException">The expression is not valid.</exception>
    public QuartzPattern(string[] fields)
    {
        if (fields.Length is not (6 or 7))
            throw new FormatException("Write second, minute, hour, day, month, weekday and an optional year, such as \"0 0 2 * * ?\".");
        _seconds = QuartzField.Second.ValuesOf(fields[0]);
        _minutes = QuartzField.Minute.ValuesOf(fields[1]);
        _hours = QuartzField.Hour.ValuesOf(fields[2]);
        _months = QuartzField.Month.ValuesOf(fields[4]);
        _years = fields.Length == 6 || fields[6] == "*" ? null : QuartzField.Year.ValuesOf(fields[6]);
        _rules = QuartzDays.Parse(fields[3], fields[5]);
        IsInterval = fields[..3].Any(static field => field.AsSpan().ContainsAny("*-/"));
    }

    public bool IsInterval { get; }

    public IEnumerable<string[]> Expanded => _rules.Where(CanOccur).Select(rule => new[]
    {
        QuartzField.Second.Format(_seconds), QuartzField.Minute.Format(_minutes), QuartzField.Hour.Format(_hours), rule.Day,
        QuartzField.Month.Format(_months), rule.Weekday, _years is null ? "*" : QuartzField.Year.Format(_years),
    });

    public long? FirstMatchFrom(long localSeconds)
    {
        var from = DateTime.UnixEpoch.AddTicks(localSeconds * TimeSpan.TicksPerSecond);
        var laterToday = FirstTimeFrom((int)from.TimeOfDay.TotalSeconds);
        if (FirstDateFrom(laterToday is null ? from.Date.AddDays(1) : from.Date) is not { } date) return null;
        return ((long)(date - DateTime.UnixEpoch).Days * DaySeconds) + (date == from.Date ? laterToday : FirstTimeFrom(0));
    }

    private static uint ToBitmask(IEnumerable<int> days, QuartzDays.Month month) =>
        days.Where(day => day >= 1 && day <= month.Length).Aggregate(0u, static (bits, day) => bits | (1u << day));

    private bool CanOccur(QuartzDays rule) => Enumerable.Range(2000, SearchedYears).SelectMany(_ => _months, QuartzDays.Month.Of)
        .Distinct().Any(month => ToBitmask(rule.DaysIn(month), month) != 0);

    // Times are seconds since midnight.
    private int? FirstTimeFrom(int time)
    {
        foreach (var hour in _hours)
        {
            if (hour < time / 3_600) continue;
            foreach (var minute in _minutes)
            {
                var start = (hour * 3_600) + (minute * 60);
                if (start + _seconds[^1] >= time) return start + FirstSecondFrom(time - start);
            }
        }

        return null;
    }

    private int FirstSecondFrom(int minimum) => Array.Find(_seconds, second => second >= minimum);

    private DateTime? FirstDateFrom(DateTime from)
    {
        var (fromYear, fromMonth, fromDay) = from;
        foreach (var year in _years?.Where(year => year >= fromYear) ?? Enumerable.Range(fromYear, SearchedYears))
        {
            foreach (var month in _months)
            {
                if (year == fromYear && month < fromMonth) continue;
                var first = year == fromYear && month == fromMonth ? fromDay : 1;
                var days = DaysIn(QuartzDays.Month.Of(year, month)) >> first;
                if (days != 0) return new DateTime(year, month, first + BitOperations.TrailingZeroCount(days), 0, 0, 0, DateTimeKind.Utc);
            }
        }

        return null;
    }

    private uint DaysIn(QuartzDays.Month month)
    {
        ref var days = ref _days[((month.Length - 28) * 7) + month.FirstWeekday];
        if (days == 0) days = 1 | ToBitmask(_rules.SelectMany(rule => rule.DaysIn(month)), month);
        return days;
    }
}
