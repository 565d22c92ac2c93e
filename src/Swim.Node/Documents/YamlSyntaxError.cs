using System.Text.RegularExpressions;
using Swim.Core.Workflows;
using YamlDotNet.Core;

namespace Swim.Node.Documents;

/// <summary>Reports YamlDotNet's syntax errors, with hints for unquoted references and no-break spaces.</summary>
internal static partial class YamlSyntaxError
{
    /// <summary>Returns the position and the message of an error. The parser had read as far as <paramref name="reached"/>.</summary>
    public static (int Line, int Column, string Message) Describe(YamlException exception, Mark reached, string text)
    {
        // For a tab, the exception points to the value before it.
        var at = exception.Message.Contains(" tab ", StringComparison.Ordinal) ? reached : exception.Start;
        var (line, column) = (Math.Max(1, (int)at.Line), Math.Max(1, (int)at.Column));
        return exception.Message.Contains(" flow ", StringComparison.Ordinal) && FindReference(text, line, column) is { } reference
            ? (line, reference.Index + 1,
                $"This is not YAML: inside {{ }} and [ ] a reference must be in quotes. Write \"{DocumentPath.Shorten(reference.Value)}\".")
            : (line, column, $"This is not YAML: {exception.Message.TrimEnd('.')}.{NoBreakSpaceHint(text)}");
    }

    // The character is invisible, and the parser fails only at a later line.
    private static string NoBreakSpaceHint(string text) => text.IndexOf(":\u00A0", StringComparison.Ordinal) is >= 0 and var at
        ? $" Line {LinesOf(text[..at]).Length} has a no-break space (U+00A0) after a colon, where YAML needs a normal space."
        : "";

    private static Match? FindReference(string text, int line, int column) =>
        UnquotedReference().Matches(LinesOf(text).ElementAtOrDefault(line - 1) ?? "").LastOrDefault(match => match.Index < column);

    private static string[] LinesOf(string text) => text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None);

    // The repetitions are bounded, so that a line with many brackets takes no longer to match than any other.
    [GeneratedRegex(@"(?<![""'$\w])\$(OUTPUT\[[^\]\s]{0,128}\]?|INPUT(?=[.\[])|\{\{[^}]{0,256}\}\})([.][\w-]+|\[[^\]\s]{0,128}\])*",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UnquotedReference();
}
