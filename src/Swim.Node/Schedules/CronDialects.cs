using System.Text.RegularExpressions;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>
/// Detects cron expressions that were probably written for another scheduler (Quartz.NET, Hangfire, AWS or Kubernetes), where they mean
/// something else. It produces the warnings and error messages that tell the user what to write instead.
/// </summary>
internal static partial class CronDialects
{
    private const string AwsFieldOrder = "On AWS the minutes come first and the year last. Here the first of six fields is the seconds";

    private const string UseQuartz = "set Dialect = CronDialect.Quartz, or start the expression with 'quartz:'";
    private const string UseHangfire = "set Dialect = CronDialect.Hangfire, or start the expression with 'hangfire:'";

    // This is the expression that Hangfire's Cron.Never() returns.
    private const string HangfireNever = ScheduleSyntax.Hangfire + ": 0 0 31 2 *";

    // Quartz and AWS number these days from 1.
    private static readonly string[] Weekdays = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>Returns warnings for a valid expression. The warnings don't change how the expression is interpreted.</summary>
    public static IEnumerable<string> WarningsOf(string cron, bool hasNextOccurrence = true)
    {
        var (dialect, expression) = ScheduleSyntax.Split(cron);
        var fields = expression.Split(' ');
        if (CronTimes.IsPeriod(expression) || fields.Length < 5 || cron == HangfireNever) return [];
        string?[] warnings = dialect switch
        {
            "" when AwsAdvice(fields) is { } aws => [aws],
            "" => [CheckQuestionMark(fields), CheckWeekdayNumbers(fields), CheckStepWithWeekday(fields), CheckDayWithWeekday(fields)],
            _ when !hasNextOccurrence => ["The expression has no future occurrence, so the schedule runs only when it is triggered."],
            ScheduleSyntax.Quartz when fields.Length > 5 => [CheckStepAfterMonth(fields[4]), CheckStepAfterWeekday(fields[5])],
            _ => [],
        };
        return warnings.OfType<string>();
    }

    /// <summary>Explains what to write instead of an expression that the parser rejected with <paramref name="parseError"/>.</summary>
    public static string ExplainRejection(string cron, string parseError)
    {
        var (dialect, expression) = ScheduleSyntax.Split(cron);
        var fields = expression.Split(' ');
        if (fields[0].Split('=') is ["CRON_TZ" or "TZ", _])
            return "The time zone isn't part of the expression. Use ScheduleOptions.Zone, the CLI's zone option, or time_zone in the API.";
        if (fields.Any(static field => field is [_, .., ','])) return "Spaces separate fields, so remove the space after the comma.";
        if (fields[0].Split(':') is [[var first, ..], _, ..] && char.IsLetter(first))
            return "An expression can have one dialect, which is hangfire or quartz.";
        if (dialect == ScheduleSyntax.Quartz) return parseError;
        return fields.Length == 7
            ? $"There is no field for the year: write five fields, or six with the seconds first. For Quartz.NET's syntax, {UseQuartz}."
            : AwsAdvice(fields) ?? $"{parseError} Write minute, hour, day, month and weekday, such as \"0 2 * * *\".";
    }

    // On AWS, either the day or the weekday is a question mark, and those are the third and the fifth field.
    private static string? AwsAdvice(string[] fields) => fields is [_, _, "?", not "?", _, not "?"] or [_, _, _, not "?", "?", not "?"]
        ? $"{AwsFieldOrder}. For the meaning on AWS write \"{string.Join(' ', fields[..4])} {ToQuartzDayNames(fields[4]) ?? fields[4]}\"."
        : null;

    private static string? CheckQuestionMark(string[] fields) => fields[..^3].Append(fields[^2]).Any(static field => field.Contains('?'))
        ? "Outside day and weekday, '?' means the same as '*'. "
            + "Check the order: second (if there are six fields), minute, hour, day, month, weekday."
        : null;

    private static string? CheckWeekdayNumbers(string[] fields)
    {
        if (fields[^3] != "?" || ToQuartzDayNames(fields[^1]) is not { } named) return null;
        var (inSwim, inQuartz) = (DescribeWeekdays(fields[^1]), DescribeWeekdays(named));
        return inQuartz is null || inSwim == inQuartz
            ? null
            : $"The weekday '{fields[^1]}' means {inSwim}: Sunday is 0 or 7 here. In Quartz and on AWS, Sunday is 1. "
                + $"For their meaning, set Dialect = CronDialect.Quartz or write '{named}'.";
    }

    private static string? CheckStepWithWeekday(string[] fields)
    {
        string[] days = [fields[^3], fields[^1]];
        var step = Array.Find(days, static field => field is ['*' or '?', '/', ..]);
        if (step is null || Array.Exists(days, static field => field is "*" or "?" or "*/1" or "?/1")) return null;
        return $"Because of '{step}', day and weekday must both fit. In Kubernetes either is enough. "
            + "For that, write ranges in the place of the star, such as 1-31/2.";
    }

    private static string? CheckDayWithWeekday(string[] fields) => fields is [.., [not ('*' or '?'), ..], _, [not ('*' or '?'), ..]]
        ? $"It runs whenever the day '{fields[^3]}' or the weekday '{fields[^1]}' matches. In Hangfire both must match. "
            + $"For that meaning, {UseHangfire}."
        : null;

    private static string? CheckStepAfterMonth(string field) => StepAfterName().Match(field) is { Success: true, Value: var step }
        ? $"The step in '{step}' is ignored, as in Quartz.NET. To apply it, write the months as numbers."
        : null;

    private static string? CheckStepAfterWeekday(string field) => StepAfterName().Match(field) is { Success: true, Value: var step }
        ? $"'{step}' steps through each week, as in Quartz.NET 4. Quartz.NET 3 reads it differently, such as MON/2 as every second week. "
            + "Check the next occurrences, and write numbers instead of names to confirm them."
        : null;

    private static string? DescribeWeekdays(string weekday) =>
        CronPattern.TryCreate($"0 0 * * {weekday}", out _)?.Expanded.FirstOrDefault() is { } fields
            ? CronDescriber.DescribeDays(fields)
            : null;

    // Rewrites weekday numbers as the names that they mean in Quartz and on AWS. Returns null if the field has no numbers, or has a number
    // outside 1 to 7.
    private static string? ToQuartzDayNames(string field)
    {
        var numbers = WeekdayNumber().Matches(field);
        if (numbers.Count == 0 || numbers.Any(static number => number.Value is not [>= '1' and <= '7'])) return null;

        // Their week ends on Saturday, so an open-ended step must end there too.
        var closed = OpenStep().Replace(field, "$1-7");
        return WeekdayNumber().Replace(closed, static number => Weekdays[number.Value[0] - '1']);
    }

    [GeneratedRegex("(?<=^|[,-])[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex WeekdayNumber();

    [GeneratedRegex("(?<=^|,)([0-9])(?=/)", RegexOptions.CultureInvariant)]
    private static partial Regex OpenStep();

    [GeneratedRegex("[A-Za-z-]{3,7}/[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex StepAfterName();
}
