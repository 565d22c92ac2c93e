using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows.Documents;

/// <summary>
/// Produces a helpful message for a JSON syntax error, by examining the text at which <c>Utf8JsonReader</c> stopped.
/// <paramref name="start"/> is the offset of the token that the reader rejected, and everything before it is valid JSON.
/// <paramref name="offset"/> is the exact byte at which the reader stopped.
/// </summary>
internal readonly ref partial struct JsonErrorExplainer(ReadOnlySpan<byte> utf8, int start, int offset)
{
    private const int WordLengthMax = 128;
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(" \t\r\n,:;\"{}"u8);
    private readonly ReadOnlySpan<byte> _utf8 = utf8;
    private readonly int _start = start;
    private readonly int _offset = offset;

    /// <summary>The offset to report. For an unterminated string, this is the start of the string.</summary>
    public int ErrorOffset => _offset == _utf8.Length && _start < _offset && _utf8[_start] == '"' ? _start : _offset;

    /// <summary>Returns the message for the user.</summary>
    public string Explain()
    {
        var start = _start + LeadingWhiteSpaceLength(_utf8[_start..]);
        var context = JsonParserState.After(_utf8[..start]);
        // If the document ends after a comma, the reader steps back to that comma.
        if (context.OpenBracket >= 0 && start == _utf8.Length - 1 && _utf8[start] == ',') start++;
        if (start == _utf8.Length) return context.IsEmpty
            ? "The document is empty."
            : $"This is not JSON: the document ends here, and the '{(char)_utf8[context.OpenBracket]}' of line {LineOf(context.OpenBracket)} is not closed. Is its end missing?";
        return context.IsEmpty && YamlStartPattern().IsMatch(WordAt(start, WordLengthMax))
            ? "This is not JSON but looks like YAML: set its format to yaml (--format yaml), or name the file .yaml."
            : $"This is not JSON: {Reason(start, context)}.";
    }

    private string Reason(int start, JsonParserState context)
    {
        Rune.DecodeFromUtf8(_utf8[start..], out var first, out _);
        if (first.Value == '"' && _offset > start) return ExplainStringError();
        if (first.Value == '`') return "this line comes from the web page or chat that the text was copied from. Remove it";
        if (first.Value is '/' or '#') return "JSON has no comments. Remove this one, or use YAML, where # starts a comment";
        if (OddCharacter.Advice(first) is { } advice) return advice;
        return context.Expected switch
        {
            ExpectedJsonToken.Value when first.Value is ',' or ']' or '}' or ':' => ExplainMissingValue((char)first.Value, context),
            ExpectedJsonToken.Name when first.Value is ',' or ']' or '}' => ExplainMissingValue((char)first.Value, context),
            ExpectedJsonToken.Value => ExplainBadValue(start),
            ExpectedJsonToken.Name => $"a name must be in double quotes. Write \"{WordAt(start).Trim('\'')}\"",
            ExpectedJsonToken.Colon => "a colon is missing between a name and its value. Add it",
            _ => ExplainErrorAfterValue((char)first.Value, context),
        };
    }

    private string ExplainStringError() => _offset >= _utf8.Length
        ? "the string that starts in this line is not closed. Add \" at its end"
        : _utf8[_offset] switch
        {
            (byte)'\n' or (byte)'\r' => "this string contains a line break. Write \\n, or close the string with \"",
            (byte)'\t' => "this string contains a tab. Write \\t",
            < 0x20 => $"this string contains a control character. Write \\u{_utf8[_offset]:x4}, or remove it",
            _ => "in a string, a backslash starts an escape such as \\n. Write \\\\ for a backslash: \"C:\\\\data\"",
        };

    private static string ExplainMissingValue(char found, JsonParserState context) => context.IsAfterComma && found is ']' or '}'
        ? $"there is a comma before '{found}'. Remove the comma"
        : $"a value is missing before '{found}'. Add it";

    private string ExplainBadValue(int start)
    {
        var word = WordAt(start);
        if (JsonNumber.TryParse(word, out _) || word is "true" or "false" or "null")
            return ExplainErrorAfterValue((char)_utf8[start + word.Length], JsonParserState.After(_utf8[..(start + word.Length)]));
        return word switch
        {
            _ when word.StartsWith('\'') => "a string must be in double quotes. Write \" instead of '",
            _ when word.StartsWith('$') => $"a reference must be in quotes. Write \"{word}\"",
            "True" or "TRUE" or "False" or "FALSE" or "Null" or "NULL" =>
                $"'{word}' must be in lower case. Write {word.ToLowerInvariant()}",
            "None" or "nil" or "undefined" or "NaN" => $"JSON has no '{word}'. Write null, or put it in quotes",
            _ when word.Length > 0 && (char.IsAsciiDigit(word[0]) || word[0] is '+' or '-' or '.') =>
                $"'{word}' is not a number. Put it in quotes to keep it as text",
            _ => $"a string must be in double quotes. Write \"{word}\"",
        };
    }

    private string ExplainErrorAfterValue(char found, JsonParserState context) => context switch
    {
        { OpenBracket: < 0 } => "the document ended before this. Keep one value, and remove the rest",
        _ when found is ']' or '}' =>
            $"'{found}' does not close the '{(char)_utf8[context.OpenBracket]}' of line {LineOf(context.OpenBracket)}. Write '{(_utf8[context.OpenBracket] == '{' ? '}' : ']')}'",
        _ => "a comma is missing between two values. Add it",
    };

    private int LineOf(int offset) => Math.Max(_utf8[..offset].Count((byte)'\n'), _utf8[..offset].Count((byte)'\r')) + 1;

    // Returns the word at an offset, for quoting in a message. If lengthMax is positive, the text isn't cut at the end of the word.
    private string WordAt(int start, int lengthMax = 0)
    {
        var rest = _utf8[start..Math.Min(_utf8.Length, start + WordLengthMax)];
        var end = lengthMax > 0 ? -1 : rest.IndexOfAny(WordEnds);
        var word = Encoding.UTF8.GetString(end < 0 ? rest : rest[..end]).TrimEnd('\uFFFD');
        if (lengthMax > 0) return word;
        while (word.EndsWith(']') && word.AsSpan().Count(']') > word.AsSpan().Count('[')) word = word[..^1];
        return DocumentPath.Shorten(word);
    }

    private static int LeadingWhiteSpaceLength(ReadOnlySpan<byte> text) =>
        text.IndexOfAnyExcept(" \t\r\n"u8) is >= 0 and var length ? length : text.Length;

    [GeneratedRegex(@"^(---\s|%YAML|#|-\s|[\w.-]+\s*:(\s|$))", RegexOptions.CultureInvariant)]
    private static partial Regex YamlStartPattern();
}
