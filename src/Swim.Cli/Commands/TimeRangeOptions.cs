using System.CommandLine;
using Swim.Node.Drawing;

namespace Swim.Cli.Commands;

/// <summary>A pair of options that filter workflows by one of their times, such as <c>--due-since</c> and <c>--due-until</c>.</summary>
internal sealed class TimeRangeOptions(string prefix, string what, bool looksAhead = false)
{
    public Option<string> Since { get; } = Create($"--{prefix}since", $"{what} since", looksAhead);

    public Option<string> Until { get; } = Create($"--{prefix}until", $"{what} before", looksAhead);

    /// <summary>Returns 0 for an option that isn't given.</summary>
    public (long SinceUnixMs, long UntilUnixMs) Read(ParseResult parsed, long nowMs)
    {
        var (since, until) = (TimeOf(parsed, Since, nowMs), TimeOf(parsed, Until, nowMs));
        return until == 0 || since <= until ? (since, until) : throw new BadInputException(
            $"{Since.Name} {parsed.GetValue(Since)} is later than {Until.Name} {parsed.GetValue(Until)}: swap them.");
    }

    private static Option<string> Create(string name, string condition, bool looksAhead) => new(name)
    {
        Description = $"Only workflows {condition} this time: {(looksAhead ? "1h (from now), -1h" : "1d")} (ago), or a date.",
        HelpName = "TIME",
    };

    private long TimeOf(ParseResult parsed, Option<string> option, long nowMs)
    {
        if (parsed.GetValue(option) is not { } given) return 0;
        return RelativeTime.UnixMsOf(given, nowMs, looksAhead) ?? DateText.UnixMsOf(given)
            ?? throw new BadInputException($"{option.Name} '{given}' is not a time: write 90m, 1d, 2027-01-31 or 2027-01-31T08:00+01:00.");
    }
}
