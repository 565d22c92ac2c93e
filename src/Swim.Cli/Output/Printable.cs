using System.Globalization;
using System.Text;
using Swim.Node.Observability;

namespace Swim.Cli.Output;

/// <summary>
/// Sanitizes untrusted text for a terminal. It replaces control characters, which the terminal would interpret, and bidirectional
/// overrides, with which text could disguise itself (Boucher and Anderson, Trojan Source, 2021).
/// </summary>
public static class Printable
{
    /// <summary>
    /// Returns the text as a single line, truncated to <paramref name="lengthMax"/> characters. The limit must be at least 2.
    /// </summary>
    public static string Line(string text, int lengthMax = int.MaxValue)
    {
        var line = Sanitize(text, static rune => rune.Value is '\n' or '\r' or '\t' || IsLineEnd(rune) ? new Rune(' ') : rune);
        if (line.Length <= lengthMax) return line;
        var kept = char.IsHighSurrogate(line[lengthMax - 2]) ? lengthMax - 2 : lengthMax - 1;
        return string.Concat(line.AsSpan(0, kept), "…");
    }

    /// <summary>Returns the text with its line breaks and tabs preserved.</summary>
    public static string Lines(string text) =>
        Sanitize(text.Replace("\r\n", "\n", StringComparison.Ordinal), static rune => IsLineEnd(rune) ? new Rune('\n') : rune);

    private static string Sanitize(string text, Func<Rune, Rune> replace)
    {
        var sanitized = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            var kept = replace(rune);

            // `ControlCharacters` doesn't include line feeds and tabs.
            sanitized.Append((kept == rune && ControlCharacters.Contains(rune) ? Rune.ReplacementChar : kept).ToString());
        }

        return sanitized.ToString();
    }

    private static bool IsLineEnd(Rune rune) =>
        Rune.GetUnicodeCategory(rune) is UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
