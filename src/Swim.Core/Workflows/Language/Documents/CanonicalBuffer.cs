using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Writes canonical JSON token by token, without white space and with minimal escapes. The caller must write the members of an object in
/// sorted order. Each thread caches one instance to avoid allocations.
/// </summary>
internal sealed class CanonicalBuffer
{
    private const int CachedBytesMax = 32 * 1024;

    [ThreadStatic]
    private static CanonicalBuffer? _cached;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    // True if the current array or object is still empty, so that the next item needs no comma.
    private bool _isFirstItem = true;

    public int Length => _bytes.WrittenCount;

    /// <summary>Returns an empty buffer, which this thread may have used before.</summary>
    public static CanonicalBuffer Rent()
    {
        var buffer = _cached ?? new CanonicalBuffer();
        _cached = null;
        return buffer;
    }

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();

    /// <summary>Returns the bytes, and returns the buffer to the thread's cache. The caller must not use the buffer afterward.</summary>
    public byte[] Finish()
    {
        var bytes = ToArray();
        _bytes.ResetWrittenCount();
        _isFirstItem = true;
        if (_bytes.Capacity <= CachedBytesMax) _cached = this;
        return bytes;
    }

    public void Open(char bracket)
    {
        Put((byte)bracket);
        _isFirstItem = true;
    }

    public void Close(char bracket)
    {
        Put((byte)bracket);
        _isFirstItem = false;
    }

    /// <summary>Starts an element of an array.</summary>
    public void Item()
    {
        if (!_isFirstItem) Put((byte)',');
        _isFirstItem = false;
    }

    /// <summary>Starts a member of an object.</summary>
    public void Name(string name)
    {
        Item();
        Text(name);
        Put((byte)':');
    }

    public void Raw(string ascii) => Encoding.ASCII.GetBytes(ascii, _bytes);

    public void Raw(ReadOnlySpan<byte> canonical) => _bytes.Write(canonical);

    /// <summary>Sorts the members, and writes them as an object of strings.</summary>
    public void TextMap(Span<KeyValuePair<string, string>> members)
    {
        members.Sort(static (left, right) => Utf8Order.Instance.Compare(left.Key, right.Key));
        Open('{');
        foreach (var (name, value) in members)
        {
            Name(name);
            Text(value);
        }

        Close('}');
    }

    public void Integer(long value) => Raw(value.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Writes a null, Boolean, number or string.</summary>
    public void Scalar(JsonNode? value)
    {
        switch (value?.GetValueKind())
        {
            case null or JsonValueKind.Null: Raw("null"); break;
            case JsonValueKind.True: Raw("true"); break;
            case JsonValueKind.False: Raw("false"); break;
            case JsonValueKind.Number: Raw(JsonNumber.TextOf(RawTextOf(value.AsValue()))); break;
            default: Text(value.AsValue().TryGetValue<string>(out var text) ? text : value.ToString()); break;
        }
    }

    public void Text(string text)
    {
        Put((byte)'"');
        var rest = text.AsSpan();
        while (!rest.IsEmpty)
        {
            var escapeIndex = rest.IndexOfAny(CharactersToEscape);
            Encoding.UTF8.GetBytes(escapeIndex < 0 ? rest : rest[..escapeIndex], _bytes);
            if (escapeIndex < 0) break;
            Escape(rest[escapeIndex]);
            rest = rest[(escapeIndex + 1)..];
        }
        Put((byte)'"');
    }

    private static readonly SearchValues<char> CharactersToEscape =
        SearchValues.Create([.. Enumerable.Range(0, 0x20).Select(code => (char)code), '"', '\\']);

    private static string RawTextOf(JsonValue number) =>
        number.TryGetValue(out JsonElement parsed) ? parsed.GetRawText() : number.ToJsonString();

    private void Escape(char character) => Raw(character switch
    {
        '"' => "\\\"",
        '\\' => "\\\\",
        '\b' => "\\b",
        '\t' => "\\t",
        '\n' => "\\n",
        '\f' => "\\f",
        '\r' => "\\r",
        _ => $"\\u{(int)character:x4}",
    });

    private void Put(byte value)
    {
        _bytes.GetSpan(1)[0] = value;
        _bytes.Advance(1);
    }
}
