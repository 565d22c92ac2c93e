using System.CommandLine;
using System.CommandLine.Completions;

namespace Swim.Cli.Completion;

/// <summary>One suggestion for shell completion.</summary>
/// <param name="Word">The text that replaces the partially typed word.</param>
/// <param name="Description">A one-line description, which may be empty.</param>
public readonly record struct Reply(string Word, string Description);

/// <summary>
/// Computes shell completions for a partial <c>swim</c> command line: subcommands, options, and the known values of arguments and options.
/// </summary>
public static class Completer
{
    /// <summary>
    /// Returns the candidates for the last of <paramref name="words"/>. The first word is the name of the executable. The result is empty
    /// if the position accepts free text.
    /// </summary>
    public static IEnumerable<Reply> Complete(RootCommand root, IReadOnlyList<string> words)
    {
        var place = new Place(root);
        foreach (var word in words.Skip(1).SkipLast(1)) place.Pass(word);
        return place.Next(words.Count > 1 ? words[^1] : "").DistinctBy(static reply => reply.Word);
    }

    /// <summary>Tracks the position in the command tree after the words that have been typed completely.</summary>
    private sealed class Place(Command root)
    {
        private readonly List<Command> _path = [root];
        private Option? _awaiting;
        private int _arguments;
        private bool _isAfterDashes;

        private Command Current => _path[^1];

        // The current command's own options, and the options that it inherits from its ancestors.
        private IEnumerable<Option> Options => Current.Options
            .Concat(_path.SkipLast(1).SelectMany(static command => command.Options.Where(static option => option.Recursive)))
            .Where(static option => !option.Hidden);

        public void Pass(string word)
        {
            if (_awaiting is not null) _awaiting = null;
            else if (!_isAfterDashes && word == "--") _isAfterDashes = true;
            else if (!_isAfterDashes && word.StartsWith('-')) _awaiting = Options.FirstOrDefault(option => Names(option).Contains(word) && TakesValue(option));
            else if (_arguments == 0 && Current.Subcommands.FirstOrDefault(command => command.Name == word) is { } command) _path.Add(command);
            else _arguments++;
        }

        public IEnumerable<Reply> Next(string word)
        {
            if (_awaiting is { } option) return Values(option, "", word);
            if (!_isAfterDashes && word.StartsWith('-')) return word.Contains('=', StringComparison.Ordinal) ? ValuesAfterEquals(word) : OptionNames(word);
            return CommandNames(word).Concat(ArgumentHere() is { } argument ? Values(argument, "", word) : []);
        }

        // An argument that accepts several values takes all remaining words.
        private Argument? ArgumentHere() => _arguments < Current.Arguments.Count
            ? Current.Arguments[_arguments]
            : Current.Arguments.LastOrDefault(static argument => argument.Arity.MaximumNumberOfValues > 1);

        private IEnumerable<Reply> OptionNames(string word) => Options
            .SelectMany(static option => Names(option).Select(name => new Reply(name, Line(option.Description))))
            .Where(reply => reply.Word.StartsWith(word, StringComparison.Ordinal))
            .OrderBy(static reply => reply.Word, StringComparer.Ordinal);

        private IEnumerable<Reply> CommandNames(string word) => _arguments > 0 ? [] : Current.Subcommands
            .Where(command => !command.Hidden && command.Name.StartsWith(word, StringComparison.Ordinal))
            .Select(static command => new Reply(command.Name, Line(command.Description)));

        private IEnumerable<Reply> ValuesAfterEquals(string word)
        {
            var name = word[..word.IndexOf('=', StringComparison.Ordinal)];
            return Options.FirstOrDefault(option => Names(option).Contains(name)) is { } option ? Values(option, name + "=", word[(name.Length + 1)..]) : [];
        }

        private static IEnumerable<Reply> Values(Symbol symbol, string before, string word) => symbol.GetCompletions(CompletionContext.Empty)
            .Where(item => item.Label.StartsWith(word, StringComparison.OrdinalIgnoreCase))
            .Select(item => new Reply(before + item.Label, Line(item.Detail)));

        private static bool TakesValue(Option option) => option.Arity.MinimumNumberOfValues > 0;

        private static IEnumerable<string> Names(Option option) => option.Aliases.Append(option.Name).Where(static name => name.StartsWith('-'));

        private static string Line(string? text) => (text ?? "").ReplaceLineEndings(" ").Replace('\t', ' ');
    }
}
