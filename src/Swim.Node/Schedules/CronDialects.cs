using System.Text.RegularExpressions;

namespace Swim.Node.Schedules;

/// <summary>Finds cron expressions that were probably written for another scheduler, where they mean something else.</summary>
internal static partial class CronDialects
{
    private const string OfAws = "On AWS the minutes come first and the year last. Here the first of six fields is the seconds";

    // Quartz and AWS count these from 1.
    private static readonly string[] Weekdays = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>For an expression that can be read. It keeps its meaning all the same.</summary>
    public static IEnumerable<string> WarningsOf(string cron)
    {
        var fields = cron.Split(' ');
        if (CronTimes.IsPeriod(cron) || fields.Length < 5) return [];
        if (AwsAdvice(fields) is { } aws) return [aws];
        return new[] { OfQuestionMark(fields), OfWeekdayNumbers(fields), OfStepBesideWeekday(fields) }.OfType<string>();
    }

    /// <summary>What to write in the place of an expression that cannot be read; null unless it is of a known dialect.</summary>
    public static string? WhyRefused(string cron)
    {
        var fields = cron.Split(' ');
        if (fields[0].Split('=') is ["CRON_TZ" or "TZ", _])
            return "The time zone is no part of the expression: give it with --zone (time_zone in the API).";
        return fields.Length == 7 ? "There is no field for the year: write five fields, or six with the seconds first." : AwsAdvice(fields);
    }

    // On AWS either the day or the weekday is a question mark. Those are the third and the fifth field.
    private static string? AwsAdvice(string[] fields) => fields is [_, _, "?", not "?", _, not "?"] or [_, _, _, not "?", "?", not "?"]
        ? $"{OfAws}. For the meaning on AWS write \"{string.Join(' ', fields[..4])} {WithNames(fields[4]) ?? fields[4]}\"."
        : null;

    private static string? OfQuestionMark(string[] fields) => fields[..^3].Append(fields[^2]).Any(static field => field.Contains('?'))
        ? "Outside day and weekday, '?' means the same as '*'. "
            + "Check the order: second (if there are six fields), minute, hour, day, month, weekday."
        : null;

    private static string? OfWeekdayNumbers(string[] fields)
    {
        if (fields[^3] != "?" || WithNames(fields[^1]) is not { } named) return null;
        var (here, there) = (DaysOf(fields[^1]), DaysOf(named));
        return there is null || here == there
            ? null
            : $"The weekday '{fields[^1]}' means {here}: Sunday is 0 or 7 here. In Quartz and on AWS, Sunday is 1. "
                + $"For their meaning write '{named}'.";
    }

    private static string? OfStepBesideWeekday(string[] fields)
    {
        string[] days = [fields[^3], fields[^1]];
        var step = Array.Find(days, static field => field is ['*' or '?', '/', ..]);
        if (step is null || Array.Exists(days, static field => field is "*" or "?" or "*/1" or "?/1")) return null;
        return $"Because of '{step}', day and weekday must both fit. In Kubernetes either is enough. "
            + "For that, write ranges in the place of the star, such as 1-31/2.";
    }

    private static string? DaysOf(string weekday) =>
        CronPattern.Read($"0 0 * * {weekday}", out _)?.Spelled.FirstOrDefault() is { } fields ? CronWords.DaysOf(fields) : null;

    // The weekdays that Quartz and AWS mean, by name. Null where the field has no number of theirs.
    private static string? WithNames(string field)
    {
        var numbers = WeekdayNumber().Matches(field);
        if (numbers.Count == 0 || numbers.Any(static number => number.Value is not [>= '1' and <= '7'])) return null;

        // Their week ends with Saturday, and so does a step without an end.
        var closed = OpenStep().Replace(field, "$1-7");
        return WeekdayNumber().Replace(closed, static number => Weekdays[number.Value[0] - '1']);
    }

    [GeneratedRegex("(?<=^|[,-])[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex WeekdayNumber();

    [GeneratedRegex("(?<=^|,)([0-9])(?=/)", RegexOptions.CultureInvariant)]
    private static partial Regex OpenStep();
}
