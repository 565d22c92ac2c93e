using System.Globalization;
using Wcwidth;

namespace Swim.Cli.Live;

/// <summary>How many columns of a terminal a text takes. What a reader sees as one character is measured and cut as one.</summary>
public static class TextWidth
{
    /// <summary>The columns of a whole text. A control character counts as the one that is printed in its place.</summary>
    public static int Of(string text) => CharactersOf(text).Sum(static character => character.Width);

    /// <summary>As much of a text as fits into so many columns; where it is cut, <paramref name="end"/> takes the last of them if it fits.</summary>
    public static string Cut(string text, int columns, string end = "")
    {
        var endWidth = Of(end);
        if (endWidth > columns) (end, endWidth) = ("", 0);
        var (kept, width) = (0, 0);
        foreach (var character in CharactersOf(text))
        {
            width += character.Width;
            if (width > columns) return text[..kept] + end;
            if (width + endWidth <= columns) kept += character.Length;
        }

        return text;
    }

    private static IEnumerable<(int Length, int Width)> CharactersOf(string text)
    {
        for (var characters = StringInfo.GetTextElementEnumerator(text); characters.MoveNext();)
        {
            var character = characters.GetTextElement();
            yield return (character.Length, char.IsControl(character[0]) ? 1 : UnicodeCalculator.GetWidth(character));
        }
    }
}
