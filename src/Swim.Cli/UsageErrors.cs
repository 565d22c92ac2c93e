using System.CommandLine;
using System.CommandLine.Parsing;
using Swim.Core.Workflows;

namespace Swim.Cli;

/// <summary>
/// Builds the error messages for an invalid command line. If a command or option is misspelled, the message suggests the nearest match.
/// </summary>
internal static class UsageErrors
{
    // Maps the command names of other tools to their equivalents in Swim.
    private static readonly Dictionary<string, string> Synonyms = new(StringComparer.OrdinalIgnoreCase)
    {
        ["ls"] = "list",
        ["ps"] = "list",
        ["workflows"] = "list",
        ["show"] = "get",
        ["describe"] = "get",
        ["logs"] = "watch",
        ["start"] = "run",
        ["apply"] = "submit",
        ["create"] = "submit",
        ["stop"] = "cancel",
        ["kill"] = "cancel",
        ["terminate"] = "cancel",
        ["delete"] = "cancel",
        ["rm"] = "cancel",
        ["check"] = "validate",
        ["lint"] = "validate",
        ["nodes"] = "members",
        ["ping"] = "rtt",
        ["server"] = "node",
        ["worker"] = "node",
    };

    /// <summary>Returns one message for each error, or an empty list if the command line is valid.</summary>
    public static IReadOnlyList<string> Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var options = FindUnknownOptions(parsed);
        if (options.Count > 0)
            return options.ConvertAll(word => $"{CommandPath(parsed)} has no option '{word}'.{HintForUnknownOption(word, parsed)}");
        if (command.Subcommands.Count == 0 || parsed.Errors.Count == 0) return FindArgumentErrors(parsed);
        var commands = command.Subcommands.Where(static sub => !sub.Hidden).Select(static sub => sub.Name).ToList();
        return parsed.UnmatchedTokens is [var first, ..]
            ? [$"{CommandPath(parsed)} has no command '{first}'.{Suggest(first, command, commands)}"]
            : [$"{CommandPath(parsed)} needs a command: {string.Join(", ", commands)}."];
    }

    /// <summary>Returns the full name of the selected command, such as "swim keys use".</summary>
    public static string CommandPath(ParseResult parsed)
    {
        var words = new Stack<string>();
        for (SymbolResult? current = parsed.CommandResult; current is CommandResult { Command: not RootCommand } result; current =
            current.Parent)
            words.Push(result.Command.Name);
        return string.Join(' ', words.Prepend("swim"));
    }

    // The parser's own message doesn't say which argument is missing.
    private static IReadOnlyList<string> FindArgumentErrors(ParseResult parsed)
    {
        var result = parsed.CommandResult;
        var missing = result.Command.Arguments
            .Where(argument => argument.Arity.MinimumNumberOfValues > (result.GetResult(argument)?.Tokens.Count ?? 0))
            .Select(static argument => argument.Name).ToList();
        return missing.Count > 0 && parsed.Errors.Count > 0
            ? [$"{CommandPath(parsed)} needs {string.Join(" and ", missing)}."]
            : [.. parsed.Errors.Select(error => Describe(error, parsed)).Distinct()];
    }

    // Rewords the parser's built-in messages. Messages from Swim's own validators are returned unchanged.
    private static string Describe(ParseError error, ParseResult parsed)
    {
        if (parsed.UnmatchedTokens.FirstOrDefault(word => error.Message.Contains($"'{word}'", StringComparison.Ordinal)) is { } unexpected
            && error.SymbolResult is CommandResult)
            return $"{CommandPath(parsed)} does not accept '{unexpected}'. Put a value with spaces in quotes.";
        if (error.SymbolResult is not OptionResult { Option: var option, IdentifierToken: { Value: var name } } optionResult)
            return error.Message;
        if (optionResult.Tokens.Count < option.Arity.MinimumNumberOfValues) return $"{name} needs a value: {option.HelpName ?? "VALUE"}.";
        return optionResult.Tokens.Count > option.Arity.MaximumNumberOfValues
            ? $"{name} is given more than once. Give it once."
            : error.Message;
    }

    private static string Suggest(string word, Command command, IReadOnlyList<string> commands)
    {
        if (command.Options.Any(option => option.Name == $"--{word}")) return $" Did you mean '--{word}'?";
        return Synonyms.TryGetValue(word, out var synonym) && commands.Contains(synonym)
            ? $" Did you mean '{synonym}'?"
            : NearestName.Suggest(word, commands);
    }

    // The parser accepts an unknown option as a positional argument if the command has room for one. That is almost always a typo, unless
    // the command line contains "--". Negative numbers aren't options.
    private static List<string> FindUnknownOptions(ParseResult parsed)
    {
        if (parsed.Tokens.Any(static token => token.Type == TokenType.DoubleDash)) return [];
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static argument => argument.Tokens)
            .Select(static token => token.Value);
        return [.. arguments.Concat(parsed.UnmatchedTokens).Where(static word =>
            word.Length > 1 && word[0] == '-' && !char.IsAsciiDigit(word[1])).Select(static word => word.Split('=')[0]).Distinct()];
    }

    private static IEnumerable<string> LongOptionNames(CommandResult command)
    {
        var inherited = command.Parent is CommandResult parent ? LongOptionNames(parent) : [];
        return command.Command.Options.Where(static option => !option.Hidden).SelectMany(static option =>
            option.Aliases.Append(option.Name)).Concat(inherited).Where(static name => name.StartsWith("--", StringComparison.Ordinal));
    }

    private static string HintForUnknownOption(string option, ParseResult parsed) => Suggest(
        option, LongOptionNames(parsed.CommandResult)) switch
    {
        "" when parsed.CommandResult.Command.Arguments.Count > 0 => " If it is a name, put it after the options and '--'.",
        var suggestion => suggestion,
    };

    // The leading dashes are ignored, because they would make all options look similar.
    private static string Suggest(string word, IEnumerable<string> options) =>
        NearestName.Of(word.TrimStart('-'), options.Select(static option => option[2..])) is { } nearest
            ? $" Did you mean '--{nearest}'?"
            : "";
}
