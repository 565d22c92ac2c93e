using System.Buffers;
using System.Globalization;
using System.Text;

namespace Swim.Node.Observability;

/// <summary>
/// Escapes the characters that a terminal would interpret instead of displaying, and those that change the direction of text. This keeps
/// user input from manipulating logs and console output. Line feeds and tabs aren't escaped.
/// </summary>
internal static class ControlCharacters
{
    private static readonly SearchValues<char> All = SearchValues.Create(
    [
        .. Between('\0', '\b'), .. Between('\v', '\u001F'), .. Between('\u007F', '\u009F'),
        '\u061C', '\u200E', '\u200F', .. Between('\u2028', '\u202E'), .. Between('\u2066', '\u2069'),
    ]);

    public static bool Contains(Rune rune) => rune.IsBmp && All.Contains((char)rune.Value);

    /// <summary>Replaces each such character with its JSON escape sequence. JSON text therefore stays valid and keeps its value.</summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAny(All)) return text;
        var escaped = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            if (All.Contains(character)) escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            else escaped.Append(character);
        }

        return escaped.ToString();
    }

    private static IEnumerable<char> Between(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(static code => (char)code);
}
