using System.Globalization;
using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// Scans and decodes the string literals of an expression. As in CEL, a string is enclosed in one or three quotes of either kind, and has
/// no escapes if it starts with <c>r</c>.
/// </summary>
internal static class StringLiteral
{
    public static bool Begins(ReadOnlySpan<char> text, int at) => text[at..] is ['"' or '\'', ..] or ['r' or 'R', '"' or '\'', ..];

    /// <summary>Returns the index after the closing quotes, or -1 if the string isn't closed.</summary>
    public static int End(ReadOnlySpan<char> text, int start)
    {
        var quotes = Quotes(text[start..], out var isRaw);
        for (var at = start + (isRaw ? 1 : 0) + quotes.Length; at < text.Length; at++)
        {
            if (text[at..].StartsWith(quotes)) return at + quotes.Length;
            if (text[at] == '\\' && !isRaw) at++;
        }
        return -1;
    }

    public static string Read(Token token)
    {
        var quotes = Quotes(token.Text, out var isRaw).Length;
        var rest = token.Text.AsSpan((quotes + (isRaw ? 1 : 0))..^quotes);
        var result = new StringBuilder();
        while (!isRaw && rest.IndexOf('\\') is >= 0 and var at)
        {
            var (code, length) = ReadEscape(rest[(at + 1)..]);
            if (!Rune.IsValid(code))
                throw token.Error($"The string {token.DisplayText} has an unknown escape", @" Write \\ for a backslash, or r'...'.");
            result.Append(rest[..at]).Append(char.ConvertFromUtf32(code));
            rest = rest[(at + 1 + length)..];
        }
        return result.Append(rest).ToString();
    }

    private static ReadOnlySpan<char> Quotes(ReadOnlySpan<char> text, out bool isRaw)
    {
        isRaw = text[0] is 'r' or 'R';
        if (isRaw) text = text[1..];
        return text[..(text.StartsWith("'''") || text.StartsWith("\"\"\"") ? 3 : 1)];
    }

    /// <summary>Decodes the escape that follows a backslash. The code is -1 if the escape is invalid.</summary>
    private static (int Code, int Length) ReadEscape(ReadOnlySpan<char> text) => text switch
    {
        ['\\' or '?' or '"' or '\'' or '`', ..] => (text[0], 1),
        ['x' or 'X', ..] => ReadHex(text, 3),
        ['u', ..] => ReadHex(text, 5),
        ['U', ..] => ReadHex(text, 9),
        [>= '0' and <= '3', >= '0' and <= '7', >= '0' and <= '7', ..] => (Convert.ToInt32(text[..3].ToString(), 8), 3),
        _ => ("abfnrtv".IndexOf(text[0]) is >= 0 and var index ? "\a\b\f\n\r\t\v"[index] : -1, 1),
    };

    private static (int Code, int Length) ReadHex(ReadOnlySpan<char> text, int length) =>
        text.Length >= length && int.TryParse(text[1..length], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code)
            ? (code, length)
            : (-1, 0);
}
