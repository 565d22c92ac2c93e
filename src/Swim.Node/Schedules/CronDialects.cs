using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>Produces the warnings about a stored cron expression, and the advice for an expression that can't be parsed.</summary>
internal static class CronDialects
{
    private const string UseQuartz = "set Dialect = CronDialect.Quartz, or start the expression with 'quartz:'";

    // This is the expression that Hangfire's Cron.Never() returns.
    private const string HangfireNever = ScheduleSyntax.Hangfire + ": 0 0 31 2 *";

    /// <summary>Returns warnings for a stored expression. The warnings don't change how the expression is interpreted.</summary>
    public static IEnumerable<string> WarningsOf(string cron, bool hasNextOccurrence)
    {
        if (CronAmbiguity.Find(cron) is { } advice) yield return $"The expression is ambiguous. {advice}";
        if (!hasNextOccurrence && cron != HangfireNever && ScheduleSyntax.Split(cron) is ([_, ..], [not '@', ..]))
            yield return "The expression has no future occurrence, so the schedule runs only when it is triggered.";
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
            : CronAmbiguity.AwsAdvice(fields)
                ?? $"{parseError} Write minute, hour, day, month and weekday, such as \"0 2 * * *\".";
    }
}
