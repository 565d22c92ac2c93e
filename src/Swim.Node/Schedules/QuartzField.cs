using System.Globalization;

namespace Swim.Node.Schedules;

/// <summary>Parses the lists, ranges and steps of a field in a Quartz.NET expression. Throws <see cref="FormatException"/>.</summary>
internal sealed class QuartzField(string name, int min, int max, params string[] names)
{
    public static readonly QuartzField Second = new("second", 0, 59);
    public static readonly QuartzField Minute = new("minute", 0, 59);
    public static readonly QuartzField Hour = new("hour", 0, 23);
    public static readonly QuartzField Day = new("day", 1, 31);
    public static readonly QuartzField Month =
        new("month", 1, 12, "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");
    public static readonly QuartzField Weekday = new("weekday", 1, 7, "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    public static readonly QuartzField Year = new("year", 1970, 2199);

    private int Size => max - min + 1;

    /// <summary>Returns the values of a field in ascending order. There is at least one.</summary>
    public int[] ValuesOf(string field) => [.. field.TrimEnd(',').Split(',').SelectMany(Expand).Distinct().Order()];

    public int ValueOf(string text)
    {
        if (Array.IndexOf(names, text) is >= 0 and var index) return min + index;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && value >= min && value <= max)
            return value;
        var orNames = names.Length > 0 ? $", or {names[0]} to {names[^1]}" : "";
        throw new FormatException($"'{text}' is not a valid {name}: write {min} to {max}{orNames}.");
    }

    /// <summary>Formats values as a list, or as an asterisk if they cover the whole range.</summary>
    public string Format(int[] values) => values.Length == Size ? "*" : string.Join(',', values);

    private IEnumerable<int> Expand(string item)
    {
        var parts = item.Split('/', 2);
        var isMonthName = this == Month && item is [>= 'A' and <= 'Z', ..];
        if (isMonthName && item.Length > 3 && item.All(char.IsAsciiLetter)) parts = [item[..3]];

        // Quartz.NET ignores a step after the name of a month. Version 3 also reads 5/0 as 5, and */0 as *.
        if (isMonthName || (parts is [_, "0"] && !item.Contains('-', StringComparison.Ordinal))) parts = [parts[0]];
        int? step = parts is [_, var text] ? new QuartzField($"step for the {name}", 1, max).ValueOf(text) : null;
        var (first, last) = parts[0].Split('-') switch
        {
            ["*"] => (min, max),
            [""] when step is not null => (min, max),
            [var from, var to] => (ValueOf(from), ValueOf(to)),
            _ => (ValueOf(parts[0]), step is null ? ValueOf(parts[0]) : max),
        };
        if (last < first && this == Year) throw new FormatException($"The years '{item}' are reversed: write the earlier year first.");

        // A reversed range, such as 22-2, wraps around.
        if (last < first) last += Size;
        for (var value = first; value <= last; value += step ?? 1) yield return min + ((value - min) % Size);
    }
}
