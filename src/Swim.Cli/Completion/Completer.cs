using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace Swim.Cli.Completion;

/// <summary>Computes shell completions for a partial <c>swim</c> command line, from System.CommandLine's parser and candidates.</summary>
/// <remarks>
/// <see cref="ParseResult.GetCompletions"/> would pick the wrong symbol: after a switch or a repeatable option, it offers only that
/// option's values, and it throws for <c>--option=value</c>. It also offers options everywhere, so no shell would complete a file name.
/// </remarks>
internal static partial class Completer
{
    /// <summary>Returns the words that can replace the last word of the line, with a description. Free text has no candidates.</summary>
    public static IEnumerable<(string Word, string Description)> Complete(RootCommand root, string line)
    {
        var words = WhiteSpace().Split(QuotedPart().Replace(line.TrimStart(), "_"))[1..];
        var (finished, word, prefix) = words is [.. var rest, var last] ? (rest, last, "") : ([], "", "");
        if (word.Split('=', 2) is [['-', ..] option, var value]) (finished, word, prefix) = ([.. finished, option], value, option + "=");
        word = word.TrimStart('"', '\'');

        var parsed = root.Parse(finished, CommandLine.Parser);
        var isOptionName = word.StartsWith('-') && !finished.Contains("--");
        var symbol = OptionAwaitingValue(parsed) ?? (prefix.Length > 0 ? null : isOptionName ? parsed.CommandResult.Command : Next(parsed));
        var comparison = isOptionName ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
        return (symbol?.GetCompletions(CompletionContext.Empty) ?? [])
            .Where(item => item.Label.StartsWith(word, comparison) && (isOptionName || item.Label is not ['-' or '/', ..]))
            .Select(item => (prefix + item.Label, WhiteSpace().Replace(item.Detail ?? "", " "))).Distinct();
    }

    private static Option? OptionAwaitingValue(ParseResult parsed)
    {
        if (parsed.Tokens is not [.., { Type: TokenType.Option, Value: var name }]) return null;
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as CommandResult)
        {
            if (result.Command.Options.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name)) is { } found)
                return found.Arity.MinimumNumberOfValues > 0 ? found : null;
        }

        return null;
    }

    // Returns the command if a subcommand can follow, or else its first argument that has room for a value.
    private static Symbol? Next(ParseResult parsed) => parsed.CommandResult switch
    {
        _ when parsed.UnmatchedTokens.Any(static token => !token.StartsWith('-')) => null,
        { Command.Subcommands.Count: > 0, Tokens: [] } result => result.Command,
        var result => result.Command.Arguments.FirstOrDefault(
            argument => (parsed.GetResult(argument)?.Tokens.Count ?? 0) < argument.Arity.MaximumNumberOfValues),
    };

    // The content of a finished quotation doesn't matter, but its spaces must not split the word.
    [GeneratedRegex("""\\.|'[^']*'|"(\\.|[^"\\])*["]""")]
    private static partial Regex QuotedPart();

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhiteSpace();
}
