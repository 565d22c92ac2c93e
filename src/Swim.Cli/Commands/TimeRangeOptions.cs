using System.CommandLine;
using Swim.Node.Drawing;

namespace Swim.Cli.Commands;

/// <summary>A pair of options that filter workflows by one of their times, such as <c>--due-since</c> and <c>--due-until</c>.</summary>
internal sealed class TimeRangeOptions(string prefix, string description, bool isFuture = false)
{
    public Option<string> Since { get; } = Create($"--{prefix}since", $"{description} since", isFuture);

    public Option<string> Until { get; } = Create($"--{prefix}until", $"{description} before", isFuture);

    /// <summary>Returns 0 for an option that isn't given.</summary>
    public (long SinceUnixMs, long UntilUnixMs) Read(ParseResult parsed, long nowMs)
    {
        var (since, until) = (ParseTime(parsed, Since, nowMs), ParseTime(parsed, Until, nowMs));
        return until == 0 || since <= until ? (since, until) : throw new BadInputException(
            $"{Since.Name} {parsed.GetValue(Since)} is later than {Until.Name} {parsed.GetValue(Until)}: swap them.");
    }

    private static Option<string> Create(string name, string condition, bool isFuture) => new(name)
    {
        Description = $"Only workflows {condition} this time: {(isFuture ? "1h (from now), -1h" : "1d")} (ago), or a date.",
        HelpName = "TIME",
    };

    private long ParseTime(ParseResult parsed, Option<string> option, long nowMs)
    {
        if (parsed.GetValue(option) is not { } text) return 0;
        return RelativeTime.ParseUnixMs(text, nowMs, isFuture) ?? DateText.ParseUnixMs(text)
            ?? throw new BadInputException($"{option.Name} '{text}' is not a time: write 90m, 1d, 2027-01-31 or 2027-01-31T08:00+01:00.");
    }
}
