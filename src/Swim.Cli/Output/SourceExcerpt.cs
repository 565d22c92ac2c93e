using System.Globalization;
using Swim.Cli.Live;

namespace Swim.Cli.Output;

/// <summary>Renders the source line of a problem in a workflow document, with a caret under the problem's position.</summary>
public static class SourceExcerpt
{
    private const int ColumnsMin = 20;

    /// <summary>
    /// Returns two lines that fit in <paramref name="terminalWidth"/> (at least 20), or no lines if the document has no such line. For a
    /// long line, only the part around the position is shown.
    /// </summary>
    /// <param name="document">The document's text.</param>
    /// <param name="line">The one-based line number.</param>
    /// <param name="column">The one-based column, in UTF-16 code units. A column past the end of the line means the end.</param>
    /// <param name="terminalWidth">The terminal's width.</param>
    public static IReadOnlyList<string> Of(string document, int line, int column, int terminalWidth)
    {
        if (line < 1 || LineAt(document, line) is not { } text) return [];
        var number = line.ToString(CultureInfo.InvariantCulture);
        var availableWidth = Math.Max(ColumnsMin, terminalWidth) - number.Length - 5;
        var position = Math.Clamp(column - 1, 0, text.Length);
        // The excerpt starts half of the available width before the position, counted in characters rather than columns.
        var start = Math.Max(0, position - availableWidth / 2);
        if (start > 0 && char.IsLowSurrogate(text[start])) start++;
        var visible = TextWidth.Truncate(Printable.Line(text[start..]), availableWidth);
        var caretOffset = TextWidth.Of(Printable.Line(text[start..position]));
        return [$"  {number} | {visible}".TrimEnd(),
            $"  {new string(' ', number.Length)} | {new string(' ', Math.Min(caretOffset, availableWidth - 1))}^"];
    }

    private static string? LineAt(string document, int line)
    {
        using var lines = new StringReader(document);
        for (var i = 1; i < line; i++)
        {
            if (lines.ReadLine() is null) return null;
        }

        return lines.ReadLine();
    }
}
