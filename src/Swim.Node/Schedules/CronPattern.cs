using Cronos;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>
/// A cron expression in the default dialect or in Hangfire's dialect, which is evaluated with the Cronos library. <c>TryCreate</c> is the
/// entry point for all dialects.
/// </summary>
internal sealed class CronPattern : ICronPattern
{
    // Cronos searches up to the year 9999. The 28 years before it include every possible calendar, so a search from here shows whether an
    // expression ever occurs.
    private static readonly DateTime LastYears = new(9970, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly List<CronExpression> _alternatives;

    private CronPattern(string[] fields, IEnumerable<string[]> alternatives)
    {
        // An alternative that never occurs, such as February 30, is dropped. It would cost a search up to the year 9999 for each occurrence
        // of the other alternative.
        _alternatives = [.. alternatives.Select(Parse).Where(static alternative => alternative.GetNextOccurrence(LastYears) is not null)];
        var times = fields is [['@', ..]] ? _alternatives[0].ToString().Split(' ') : fields;
        IsInterval = times[..^3].Any(static field => field.AsSpan().ContainsAny("*?-/"));
    }

    public bool IsInterval { get; }

    public IEnumerable<string[]> Expanded => _alternatives.Select(static alternative => alternative.ToString().Split(' '))
        .Select(static fields => fields.Length == 6 ? fields : ["0", .. fields]);

    /// <summary>Parses an expression of any dialect. If it is invalid, returns null and an error message.</summary>
    public static ICronPattern? TryCreate(string cron, out string error)
    {
        error = "";
        try
        {
            var (dialect, expression) = ScheduleSyntax.Split(cron);
            var fields = expression.Split(' ');
            return dialect switch
            {
                ScheduleSyntax.Hangfire => new CronPattern(fields, [fields]),
                ScheduleSyntax.Quartz when fields is not [['@', ..]] => new QuartzPattern(expression.ToUpperInvariant().Split(' ')),
                _ => new CronPattern(fields, AlternativesOf(fields)),
            };
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or MissingSeedException)
        {
            error = exception.Message;
            return null;
        }
    }

    public long? FirstMatchFrom(long localSeconds)
    {
        var from = DateTime.UnixEpoch.AddTicks(localSeconds * TimeSpan.TicksPerSecond);
        var first = _alternatives.Min(alternative => alternative.GetNextOccurrence(from, inclusive: true));
        return (first - DateTime.UnixEpoch)?.Ticks / TimeSpan.TicksPerSecond;
    }

    // If both a day and a weekday are specified, a crontab runs when either matches, but Cronos requires both. Such an expression is
    // therefore split in two.
    private static IEnumerable<string[]> AlternativesOf(string[] fields) =>
        fields is [.. var time, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday]
            ? [[.. time, day, month, "*"], [.. time, "*", month, weekday]]
            : [fields];

    private static CronExpression Parse(string[] fields) =>
        CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
}
