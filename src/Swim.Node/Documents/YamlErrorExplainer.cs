using System.Text;
using System.Text.RegularExpressions;
using Swim.Core.Workflows.Documents;
using YamlDotNet.Core;

namespace Swim.Node.Documents;

/// <summary>
/// Converts YamlDotNet's syntax errors to messages that tell the author what to fix. The library's messages only name the rule that was
/// broken, and its positions are often one line too late. So this class examines the text around the error to find the actual mistake.
/// </summary>
internal sealed partial class YamlErrorExplainer(string text)
{
    private const string NoColon =
        "a field needs a name, a colon and a space. Add them, or indent the line if it belongs to the text above";

    private readonly string[] _lines = LineBreak().Split(text);

    /// <summary>
    /// Returns the position and the message for a parser exception. The parser had read as far as <paramref name="reached"/>.
    /// </summary>
    public (int Line, int Column, string Message) Explain(YamlException exception, Mark reached)
    {
        var (line, column) = ((int)exception.Start.Line, (int)exception.Start.Column);
        var (at, reason) = ExplainTab(exception.Message, reached) ?? ExplainUnusualSpace(line)
            ?? ExplainUnquotedReference(exception.Message, line, column) ?? ExplainQuote(exception)
            ?? ((line, column), Reason(exception.Message, line, column));
        return (Math.Max(1, at.Line), Math.Max(1, at.Column), $"This is not YAML: {reason}.");
    }

    private ((int Line, int Column) At, string Reason)? ExplainTab(string parserMessage, Mark reached)
    {
        if (!parserMessage.Contains(" tab ", StringComparison.Ordinal)) return null;
        var tab = LineAt((int)reached.Line).IndexOf('\t', StringComparison.Ordinal);
        return (((int)reached.Line, tab + 1), "the indentation contains a tab. Use spaces");
    }

    // Looks for a no-break space or a similar character after a colon or a dash, or in the indentation. Anywhere else, the character is
    // part of a string.
    private ((int Line, int Column) At, string Reason)? ExplainUnusualSpace(int line)
    {
        // The library notices the character only at the next line that has content, so the previous such line is checked too.
        var before = line - 1;
        while (before > 1 && LineAt(before).TrimStart(' ', '\t') is "" or ['#', ..]) before--;
        foreach (var at in new[] { before, line })
        {
            if (UnusualSpaceInStructure().Match(LineAt(at)) is not { Success: true } match) continue;
            var space = match.Groups["space"];
            return ((at, space.Index + 1), OddCharacter.Advice(new Rune(space.Value[0]))!);
        }

        return null;
    }

    private ((int Line, int Column) At, string Reason)? ExplainUnquotedReference(string parserMessage, int line, int column)
    {
        if (!parserMessage.Contains(" flow ", StringComparison.Ordinal)) return null;
        var reference = UnquotedReference().Matches(LineAt(line)).LastOrDefault(match => match.Index < column);
        return reference is null
            ? null
            : ((line, reference.Index + 1),
                $"inside {{ }} and [ ] a reference must be in quotes. Write \"{DocumentPath.Shorten(reference.Value)}\"");
    }

    private static ((int Line, int Column) At, string Reason)? ExplainQuote(YamlException exception)
    {
        var (start, end) = (((int)exception.Start.Line, (int)exception.Start.Column), ((int)exception.End.Line, (int)exception.End.Column));
        if (!exception.Message.Contains("quoted scalar", StringComparison.Ordinal)
            || exception.Message.Contains("comment", StringComparison.Ordinal))
            return null;
        return EscapeError().IsMatch(exception.Message)
            ? (end, "in double quotes, a backslash starts an escape such as \\n. Write \\\\ for a backslash, or use single quotes")
            : (start, "the quote that starts here is not closed. Close it, and indent the lines in between");
    }

    private string Reason(string parserMessage, int line, int column)
    {
        var (before, rest) =
            (LineAt(line)[..Math.Min(column - 1, LineAt(line).Length)], LineAt(line)[Math.Min(column - 1, LineAt(line).Length)..]);
        return parserMessage switch
        {
            "" => "a '[' or '{' before this is not closed, or a ']' or '}' closes nothing. Correct the brackets",
            _ when Has("invalid mapping") || Has("Mapping values") => before.Contains(": ", StringComparison.Ordinal)
                ? "this text contains a colon and a space. Put it in quotes"
                : "this line belongs to no field above. Correct its indentation, or the line before it",
            _ when Has("expected ':'") => NoColon,
            _ when Has("invalid comment") || Has("a comment") =>
                "a comment starts with a space and #. Put a space before the #, or put the text in quotes",
            _ when Has("spaces in") => "the first line of this text is indented further than those below. Indent all lines equally",
            _ when Has("expected key") || Has("'-' indicator") => ExplainMisplacedText(before, rest),
            _ when Has("',' or") => "a comma or a closing bracket is missing here. Add it, or put the text in quotes",
            _ when rest.StartsWith("```", StringComparison.Ordinal) =>
                "this line comes from the web page or chat that the text was copied from. Remove it",
            _ when Has("cannot start any token") => $"text cannot start with '{rest.FirstOrDefault(' ')}'. Put it in quotes",
            _ when Has("comment or line break") => "after | or > the text must start on the next line. Move it there, or put it in quotes",
            _ when Has("sequence entries") => "a list must start on its own line. Move the '-' to the next line, or put it in quotes",
            _ when Has("node content") => "a value is missing. Add it, or remove the comma",
            _ when Has("anchor or alias") => "text cannot start with & or *. Put it in quotes",
            _ when Has("scanning a tag") => "text cannot start with '!'. Put it in quotes",
            _ when Has("document start") || Has("document end") =>
                "the document ended before this. Remove the rest, or correct its indentation",
            _ when Has("incompatible") || Has("directive") => "lines that start with % are not needed. Remove them",
            _ => "quotes, brackets and indentation do not fit together here. Correct them",
        };

        bool Has(string words) => parserMessage.Contains(words, StringComparison.Ordinal);
    }

    private static string ExplainMisplacedText(string before, string rest) => rest switch
    {
        _ when before.TrimEnd().EndsWith('"') || before.TrimEnd().EndsWith('\'') =>
            "there is text after the closing quote. Put all of it in one pair of quotes; in single quotes, write '' for an apostrophe",
        _ when rest.StartsWith("- ", StringComparison.Ordinal) => "this list item is not aligned with the others. Correct its indentation",
        _ when !rest.Contains(": ", StringComparison.Ordinal) && !rest.TrimEnd().EndsWith(':') => NoColon,
        _ => "this line is not aligned with those above. Correct its indentation",
    };

    private string LineAt(int line) => line >= 1 && line <= _lines.Length ? _lines[line - 1] : "";

    [GeneratedRegex("escape|hexadecimal|surrogate", RegexOptions.CultureInvariant)]
    private static partial Regex EscapeError();

    [GeneratedRegex("\r\n|\r|\n", RegexOptions.CultureInvariant)]
    private static partial Regex LineBreak();

    [GeneratedRegex("^([ \t]*(-[ \t])*[\\w.-]+:|[ \t]*-?)(?<space>[\u00A0\u2000-\u200D\u202F\u205F\u2060\u3000\uFEFF])",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UnusualSpaceInStructure();

    // The repetitions are bounded, so that a line with many brackets takes no longer to match than any other.
    [GeneratedRegex(@"(?<![""'$\w])\$(OUTPUT\[[^\]\s]{0,128}\]?|INPUT(?=[.\[]))([.][\w-]+|\[[^\]\s]{0,128}\])*",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UnquotedReference();
}
