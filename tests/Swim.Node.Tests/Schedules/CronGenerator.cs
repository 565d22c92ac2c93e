namespace Swim.Node.Tests.Schedules;

/// <summary>Generates cron expressions. Many of them fire daily in the early hours, when clocks change.</summary>
internal sealed class CronGenerator(Random random)
{
    private static readonly string[] Months = "JAN FEB mar APR MAY Jun JUL AUG SEP OCT NOV DEC".Split(' ');
    private static readonly string[] Weekdays = "SUN MON tue WED Thu FRI SAT SUN".Split(' ');

    public string ForHangfire()
    {
        if (random.Next(40) == 0) return Any(Macro(), "@every_minute", "@every_second", "0 0 31 2 *");
        var day = Any("*", "?", Field(1, 31), Field(1, 31), SpecialDay());
        var date = Any("* * *", $"{day} {Month()} {Weekday(0)}");
        return $"{Any("", $"{Field(0, 59)} ")}{MinuteAndHour()} {date}";
    }

    public string ForQuartz()
    {
        if (random.Next(40) == 0) return Macro();
        var shifted = $"L{Any("", $"-{random.Next(31)}")}W-{random.Next(31)}";
        var day = Any("*", Field(1, 31), SpecialDay(), shifted, $"{Item(1, 31)},{SpecialDay()},{SpecialDay()}");
        var weekday = random.Next(20) == 0 ? "L" : Weekday(1);
        var date = Any("* * ?", "? * *", $"{day} {Month()} ?", $"? {Month()} {weekday}", $"{day} {Month()} {weekday}");
        var year = random.Next(2016, 2024);
        var years = Any($"{year}", $"{year}-{year + 3}", $"{year},2040", $"{year}/3", "*/2", $"{year}-2050/4");
        return $"{Any("0", "0", "/20", Field(0, 59))} {MinuteAndHour()} {date}{Any("", " *", $" {years}")}";
    }

    private string Macro() => Any("@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly");

    private string MinuteAndHour() => $"{Any("0", "15,45", Field(0, 59))} {Any($"{random.Next(4)}", "23,0,1,2", "*", Field(0, 23))}";

    private string Month() => Any("*", "*", Field(1, 12), Field(1, 12, Months));

    private string SpecialDay() => Any("L", "LW", $"L-{random.Next(31)}", $"L-{random.Next(31)}W", $"{random.Next(1, 32)}W");

    private string Weekday(int sunday)
    {
        var one = Any(Value(sunday, 7, null), Value(sunday, 7, Weekdays));
        return Any("*", "?", Field(sunday, 7), Field(sunday, 7, Weekdays), $"{one}L", $"{one}#{random.Next(1, 6)}");
    }

    private string Field(int min, int max, string[]? names = null) =>
        Any($"*/{random.Next(1, max + 1)}", Item(min, max, names), $"{Item(min, max, names)},{Item(min, max, names)}");

    private string Item(int min, int max, string[]? names = null)
    {
        var (from, to, step) = (Value(min, max, names), Value(min, max, names), random.Next(1, Math.Min(max, 20) + 1));
        return Any(from, from, $"{from}-{to}", $"{from}/{step}", $"{from}-{to}/{step}");
    }

    private string Value(int min, int max, string[]? names) => names?[random.Next(max - min + 1)] ?? $"{random.Next(min, max + 1)}";

    private string Any(params string[] choices) => choices[random.Next(choices.Length)];
}
