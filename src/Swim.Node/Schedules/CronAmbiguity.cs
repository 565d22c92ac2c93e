using System.Text.RegularExpressions;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>
/// Detects cron expressions that common schedulers (crontab, Quartz.NET, Hangfire, AWS and Kubernetes) interpret differently, and shows how
/// to write each meaning so that it can't be misread.
/// </summary>
internal static partial class CronAmbiguity
{
    // Enough occurrences to tell whether a suggestion has the same dates as the original.
    private const int ComparedMax = 100;

    // Quartz and AWS number these days from 1, and crontab from 0.
    private static readonly string[] Weekdays = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>Returns the meanings of an expression and their spellings, or null if it has only one meaning.</summary>
    public static string? Find(string cron)
    {
        var (dialect, expression) = ScheduleSyntax.Split(cron);
        var fields = expression.Split(' ');
        if (CronTimes.IsPeriod(expression) || fields.Length < 5) return null;
        return dialect switch
        {
            "" => CheckAwsOrder(fields) ?? CheckWeekdayNumbers(fields) ?? CheckDayWithWeekday(fields),
            ScheduleSyntax.Quartz when fields.Length > 5 => CheckStepAfterMonth(fields[4]) ?? CheckStepAfterWeekday(fields[5]),
            _ => null,
        };
    }

    /// <summary>Returns advice if the third or the fifth of six fields is a question mark, which on AWS are the day and weekday.</summary>
    public static string? AwsAdvice(string[] fields) => fields is [_, _, "?", not "?", _, not "?"] or [_, _, _, not "?", "?", not "?"]
        ? "On AWS the minutes come first and the year last. Here the first of six fields is the seconds. For the meaning on AWS write "
            + $"\"{Join([.. fields[..4], ToQuartzDayNames(fields[4]) ?? fields[4]])}\"."
        : null;

    private static string? CheckAwsOrder(string[] fields) => AwsAdvice(fields) is { } advice
        ? $"{advice} For seconds first, write \"{Join(fields).Replace('?', '*')}\"."
        : null;

    // A question mark suggests that the expression was written for Quartz or AWS.
    private static string? CheckWeekdayNumbers(string[] fields)
    {
        if (fields[^3] != "?" || ToQuartzDayNames(fields[^1]) is not { } named) return null;
        var (inCrontab, inQuartz) = (DescribeWeekdays(fields[^1]), DescribeWeekdays(named));
        return inQuartz is null || inCrontab == inQuartz
            ? null
            : $"In Quartz and on AWS, Sunday is 1, so the weekday '{fields[^1]}' means {inQuartz}. For that, write "
                + $"\"{Join([.. fields[..^1], named])}\". In crontab, it means {inCrontab}. For that, write "
                + $"\"{Join([.. fields[..^3], "*", .. fields[^2..]])}\".";
    }

    // Hangfire requires both fields to match, and Kubernetes only one. In crontab, it depends on whether a field begins with a star.
    private static string? CheckDayWithWeekday(string[] fields)
    {
        var (day, weekday) = (fields[^3], fields[^1]);
        if (IsUnrestricted(day) || IsUnrestricted(weekday)) return null;
        var either = EitherDayInQuartz(fields) is { } quartz ? $"write \"{quartz}\"" : "use two schedules";
        return $"It restricts both the day ('{day}') and the weekday ('{weekday}'). If both must match, write "
            + $"\"{ScheduleSyntax.InDialect(ScheduleSyntax.Hangfire, Join(fields))}\". If either is enough, {either}.";
    }

    private static bool IsUnrestricted(string field) => field is "*" or "?" or "*/1" or "?/1";

    // Returns null if the Quartz dialect has no direct equivalent.
    private static string? EitherDayInQuartz(string[] fields)
    {
        string[] either = [.. fields[..^3], CloseStar(fields[^3], "1-31"), fields[^2], CloseStar(fields[^1], "0-6")];
        var weekday = WeekdayNumber().Replace(
            either[^1], static number => number.Value is [>= '0' and <= '7' and var digit] ? Weekdays[(digit - '0') % 7] : number.Value);
        string[] seconds = fields.Length == 5 ? ["0"] : [];
        var quartz = ScheduleSyntax.InDialect(ScheduleSyntax.Quartz, Join([.. seconds, .. either[..^1], weekday]));
        return Find(quartz) is null && DatesOf(quartz) is [_, ..] dates && dates.SequenceEqual(DatesOf(Join(either))) ? quartz : null;
    }

    private static string CloseStar(string field, string range) => field is ['*' or '?', '/', ..] ? range + field[1..] : field;

    // Returns the first occurrence of each of the first days that have one.
    private static List<long> DatesOf(string cron)
    {
        var (occurrences, dates) = (CronTimes.Of(cron, "UTC"), new List<long>());
        for (var afterMs = 0L; dates.Count < ComparedMax && occurrences?.Next(afterMs) is { } next;)
        {
            dates.Add(next);
            afterMs = (((next / TimeSpan.MillisecondsPerDay) + 1) * TimeSpan.MillisecondsPerDay) - 1;
        }

        return dates;
    }

    private static string? CheckStepAfterMonth(string field) => StepAfterName().Match(field) is { Success: true, Value: var step }
        ? $"Quartz.NET ignores the step in '{step}'. For that meaning, write '{step.Split('/')[0]}'. To apply the step, write the months "
            + "as numbers, such as 1/3."
        : null;

    private static string? CheckStepAfterWeekday(string field) => StepAfterName().Match(field) is { Success: true, Value: var step }
        ? $"Quartz.NET 4 steps through each week for '{step}', but Quartz.NET 3 doesn't: MON/2 is every second Monday there. List the "
            + "days, such as MON,WED,FRI. To skip weeks, check the date in the handler."
        : null;

    private static string? DescribeWeekdays(string weekday) =>
        CronPattern.TryCreate($"0 0 * * {weekday}", out _)?.Expanded.FirstOrDefault() is { } fields
            ? CronDescriber.DescribeDays(fields)
            : null;

    private static string Join(string[] fields) => string.Join(' ', fields);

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
