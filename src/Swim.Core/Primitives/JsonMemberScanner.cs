using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Swim.Core.Primitives;

/// <summary>
/// Finds the members of a JSON object that has been validated, and has no white space. It doesn't parse their values, so it is several
/// times faster than skipping them with a reader. For any other input, it may stop early.
/// </summary>
internal ref struct JsonMemberScanner(ReadOnlySpan<byte> json)
{
    private static readonly SearchValues<byte> BracketsAndEscape = SearchValues.Create(@"{}[]\"u8);

    // Starts with the brace or comma before the next member.
    private ReadOnlySpan<byte> _rest = json;
    private byte _separator = (byte)'{';

    /// <summary>The current member's name, with its quotes and escapes.</summary>
    public ReadOnlySpan<byte> QuotedName { get; private set; }

    /// <summary>The current member, from its name to the end of its value.</summary>
    public ReadOnlySpan<byte> Member { get; private set; }

    /// <summary>True if only the object's closing brace is left.</summary>
    public readonly bool IsAtEnd => _rest is [(byte)'}'];

    /// <summary>Advances to the next member, and returns false if there is none.</summary>
    public bool MoveNext()
    {
        if (_rest is not [var first, (byte)'"', ..] || first != _separator) return false;
        var text = _rest[1..];
        var nameLength = JsonNumberScanner.StringLength(text);
        if (text[nameLength..] is not [(byte)':', .. var value] || ValueLength(value) is not (> 0 and var valueLength)) return false;
        QuotedName = text[..nameLength];
        Member = text[..(nameLength + 1 + valueLength)];
        _rest = text[Member.Length..];
        _separator = (byte)',';
        return true;
    }

    /// <summary>Returns the current member's name. If its escapes are invalid, it throws as <see cref="Utf8JsonReader"/> does.</summary>
    public readonly string GetName()
    {
        if (!QuotedName.Contains((byte)'\\')) return Encoding.UTF8.GetString(QuotedName[1..^1]);
        var reader = new Utf8JsonReader(QuotedName);
        reader.Read();
        return reader.GetString()!;
    }

    private static int ValueLength(ReadOnlySpan<byte> text) => text switch
    {
        [(byte)'"', ..] => JsonNumberScanner.StringLength(text),
        [(byte)'{' or (byte)'[', ..] => ContainerLength(text),
        _ => text.IndexOfAny((byte)',', (byte)'}'),
    };

    // A bracket is within a string if an odd number of unescaped quotes precedes it.
    private static int ContainerLength(ReadOnlySpan<byte> text)
    {
        var (offset, depth, quotes) = (0, 0, 0);
        while (text[offset..].IndexOfAny(BracketsAndEscape) is >= 0 and var next)
        {
            quotes += text.Slice(offset, next).Count((byte)'"');
            var found = text[offset + next];
            offset += next + 1;
            if (found == '\\') offset = Math.Min(offset + 1, text.Length);
            else if (quotes % 2 == 0) depth += found is (byte)'{' or (byte)'[' ? 1 : -1;
            if (depth == 0) return offset;
        }

        return 0;
    }
}
