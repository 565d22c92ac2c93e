using System.CommandLine;
using System.CommandLine.Parsing;

namespace Swim.Cli;

/// <summary>
/// Rejects an option or an optional argument whose value is empty. That is usually an unset shell variable, and a command would otherwise
/// run as if the value had been left out: without its key, for example, or on the node that it is connected to.
/// </summary>
internal static class EmptyValues
{
    // An empty note or list is a value like any other. For example, the first node of a cluster has no seeds.
    private static readonly string[] Allowed = ["--reason", "--comment", "--seeds", "--tags", "--capabilities"];

    /// <summary>Returns one message for each empty value.</summary>
    public static IEnumerable<string> FindErrors(ParseResult parsed, IReadOnlyList<string> args)
    {
        var words = args.TakeWhile(static argument => argument != "--").ToList();
        for (var command = parsed.CommandResult; command is not null; command = command.Parent as CommandResult)
        {
            foreach (var name in command.Children.Select(result => NameIfEmpty(result, words)).OfType<string>().Except(Allowed))
                yield return $"{name} is empty, so nothing was done. Give it a value, or leave it out.";
        }
    }

    // The parser drops the empty value of --key=, and takes the next word instead. A switch has no value to lose.
    private static string? NameIfEmpty(SymbolResult result, List<string> words) => result switch
    {
        OptionResult { Implicit: false, Option: { Arity.MinimumNumberOfValues: > 0 } option }
            when HasEmptyToken(result) || words.Contains($"{option.Name}=") => option.Name,
        ArgumentResult { Argument: { Arity.MinimumNumberOfValues: 0 } argument } when HasEmptyToken(result) => argument.Name,
        _ => null,
    };

    private static bool HasEmptyToken(SymbolResult result) => result.Tokens.Any(static token => token.Value.Length == 0);
}
