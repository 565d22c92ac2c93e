using System.Globalization;
using Wcwidth;

namespace Swim.Cli.Live;

/// <summary>
/// Measures and truncates text in terminal columns. A grapheme cluster, which a reader sees as one character, is never split.
/// </summary>
public static class TextWidth
{
    /// <summary>
    /// Returns the width of the text in columns. A control character counts as one column, for the character that is printed in its place.
    /// </summary>
    public static int Of(string text) => GraphemesOf(text).Sum(static character => character.Width);

    /// <summary>
    /// Returns as much of the text as fits in the given columns. If the text is truncated, <paramref name="end"/> is appended within the
    /// limit, provided that it fits.
    /// </summary>
    public static string Truncate(string text, int columns, string end = "")
    {
        var endWidth = Of(end);
        if (endWidth > columns) (end, endWidth) = ("", 0);
        var (keptLength, width) = (0, 0);
        foreach (var character in GraphemesOf(text))
        {
            width += character.Width;
            if (width > columns) return text[..keptLength] + end;
            if (width + endWidth <= columns) keptLength += character.Length;
        }

        return text;
    }

    private static IEnumerable<(int Length, int Width)> GraphemesOf(string text)
    {
        for (var characters = StringInfo.GetTextElementEnumerator(text); characters.MoveNext();)
        {
            var character = characters.GetTextElement();
            yield return (character.Length, char.IsControl(character[0]) ? 1 : UnicodeCalculator.GetWidth(character));
        }
    }
}
