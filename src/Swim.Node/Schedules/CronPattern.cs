using Cronos;

namespace Swim.Node.Schedules;

/// <summary>
/// The local times that a cron expression names, whatever the zone is. A local time is a number of seconds since 1970, as a wall clock
/// would count them.
/// </summary>
internal sealed class CronPattern
{
    // Cronos searches up to the year 9999. The 28 years before it have every calendar that a year can have.
    private static readonly DateTime LastYears = new(9970, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly List<CronExpression> _alternatives;

    private CronPattern(string[] fields)
    {
        // One that never occurs, such as 30 February, would cost a search through all those years for each tick of the other.
        _alternatives = [.. AlternativesOf(fields).Select(Parse).Where(static one => one.GetNextOccurrence(LastYears) is not null)];
        var times = fields is [['@', ..]] ? _alternatives[0].ToString().Split(' ') : fields;
        IsInterval = times[..^3].Any(static field => field.AsSpan().ContainsAny("*?-/"));
    }

    /// <summary>True where second, minute or hour has a star, a range or a step. It then runs in both passes of a repeated hour.</summary>
    public bool IsInterval { get; }

    /// <summary>Its alternatives as understood: six fields each, with every number written out. None if it never occurs.</summary>
    public IEnumerable<string[]> Spelled => _alternatives.Select(static one => one.ToString().Split(' '))
        .Select(static fields => fields.Length == 6 ? fields : ["0", .. fields]);

    /// <summary>Null, and the cause, where it cannot be read.</summary>
    public static CronPattern? Read(string cron, out string fault)
    {
        fault = "";
        try
        {
            return new CronPattern(cron.Split(' '));
        }
        catch (Exception wrong) when (wrong is FormatException or ArgumentException or MissingSeedException)
        {
            fault = wrong.Message;
            return null;
        }
    }

    /// <summary>The first of its times from that one on; null where none follows.</summary>
    public long? FirstFrom(long local)
    {
        var from = DateTime.UnixEpoch.AddTicks(local * TimeSpan.TicksPerSecond);
        var first = _alternatives.Min(one => one.GetNextOccurrence(from, inclusive: true));
        return (first - DateTime.UnixEpoch)?.Ticks / TimeSpan.TicksPerSecond;
    }

    // In a crontab a day and a weekday mean either; Cronos takes both.
    private static IEnumerable<string[]> AlternativesOf(string[] fields) =>
        fields is [.. var time, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday]
            ? [[.. time, day, month, "*"], [.. time, "*", month, weekday]]
            : [fields];

    private static CronExpression Parse(string[] fields) =>
        CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
}
