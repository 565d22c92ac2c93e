using System.CommandLine;
using System.CommandLine.Completions;

namespace Swim.Cli.Completion;

/// <summary>One suggestion for shell completion.</summary>
/// <param name="Word">The text that replaces the partially typed word.</param>
/// <param name="Description">A one-line description, which may be empty.</param>
public readonly record struct CompletionCandidate(string Word, string Description);

/// <summary>
/// Computes shell completions for a partial <c>swim</c> command line: subcommands, options, and the known values of arguments and options.
/// </summary>
public static class Completer
{
    /// <summary>
    /// Returns the candidates for the last of <paramref name="words"/>. The first word is the name of the executable. The result is empty
    /// if the position accepts free text.
    /// </summary>
    public static IEnumerable<CompletionCandidate> Complete(RootCommand root, IReadOnlyList<string> words)
    {
        var state = new ParserState(root);
        foreach (var word in words.Skip(1).SkipLast(1)) state.Advance(word);
        return state.CandidatesFor(words.Count > 1 ? words[^1] : "").DistinctBy(static candidate => candidate.Word);
    }

    /// <summary>Tracks the position in the command tree after the words that have been typed completely.</summary>
    private sealed class ParserState(Command root)
    {
        private readonly List<Command> _path = [root];
        private Option? _optionAwaitingValue;
        private int _argumentCount;
        private bool _isAfterDashes;

        private Command Current => _path[^1];

        // The current command's own options, and the options that it inherits from its ancestors.
        private IEnumerable<Option> Options => Current.Options
            .Concat(_path.SkipLast(1).SelectMany(static command => command.Options.Where(static option => option.Recursive)))
            .Where(static option => !option.Hidden);

        public void Advance(string word)
        {
            if (_optionAwaitingValue is not null) _optionAwaitingValue = null;
            else if (!_isAfterDashes && word == "--") _isAfterDashes = true;
            else if (!_isAfterDashes && word.StartsWith('-'))
                _optionAwaitingValue = Options.FirstOrDefault(option => Names(option).Contains(word) && TakesValue(option));
            else if (_argumentCount == 0 && Current.Subcommands.FirstOrDefault(command => command.Name == word) is { } command)
                _path.Add(command);
            else _argumentCount++;
        }

        public IEnumerable<CompletionCandidate> CandidatesFor(string word)
        {
            if (_optionAwaitingValue is { } option) return Values(option, "", word);
            if (!_isAfterDashes && word.StartsWith('-'))
                return word.Contains('=', StringComparison.Ordinal) ? ValuesAfterEquals(word) : OptionNames(word);
            return CommandNames(word).Concat(CurrentArgument() is { } argument ? Values(argument, "", word) : []);
        }

        // An argument that accepts several values takes all remaining words.
        private Argument? CurrentArgument() => _argumentCount < Current.Arguments.Count
            ? Current.Arguments[_argumentCount]
            : Current.Arguments.LastOrDefault(static argument => argument.Arity.MaximumNumberOfValues > 1);

        private IEnumerable<CompletionCandidate> OptionNames(string word) => Options
            .SelectMany(static option => Names(option).Select(name => new CompletionCandidate(name, ToSingleLine(option.Description))))
            .Where(candidate => candidate.Word.StartsWith(word, StringComparison.Ordinal))
            .OrderBy(static candidate => candidate.Word, StringComparer.Ordinal);

        private IEnumerable<CompletionCandidate> CommandNames(string word) => _argumentCount > 0 ? [] : Current.Subcommands
            .Where(command => !command.Hidden && command.Name.StartsWith(word, StringComparison.Ordinal))
            .Select(static command => new CompletionCandidate(command.Name, ToSingleLine(command.Description)));

        private IEnumerable<CompletionCandidate> ValuesAfterEquals(string word)
        {
            var name = word[..word.IndexOf('=', StringComparison.Ordinal)];
            return Options.FirstOrDefault(option => Names(option).Contains(name)) is { } option
                ? Values(option, name + "=", word[(name.Length + 1)..])
                : [];
        }

        private static IEnumerable<CompletionCandidate> Values(Symbol symbol, string prefix, string word) =>
            symbol.GetCompletions(CompletionContext.Empty)
            .Where(item => item.Label.StartsWith(word, StringComparison.OrdinalIgnoreCase))
            .Select(item => new CompletionCandidate(prefix + item.Label, ToSingleLine(item.Detail)));

        private static bool TakesValue(Option option) => option.Arity.MinimumNumberOfValues > 0;

        private static IEnumerable<string> Names(Option option) =>
            option.Aliases.Append(option.Name).Where(static name => name.StartsWith('-'));

        private static string ToSingleLine(string? text) => (text ?? "").ReplaceLineEndings(" ").Replace('\t', ' ');
    }
}
