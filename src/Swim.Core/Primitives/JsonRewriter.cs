using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Swim.Core.Primitives;

/// <summary>
/// Validates JSON and copies it in one pass, without a tree. The copy has no white space, and its strings have minimal escapes. The
/// canonical form also has sorted names and normalized numbers. Each thread caches one instance to avoid allocations.
/// </summary>
internal sealed class JsonRewriter
{
    /// <summary>The maximum nesting depth of objects and arrays.</summary>
    public const int DepthMax = 64;

    /// <summary>The maximum number of values.</summary>
    public const int ValuesMax = 1_000_000;

    private const int CachedBytesMax = 32 * 1024;
    private const int CachedMembersMax = 1_024;

    // Up to this many names, comparing all pairs finds a duplicate faster than sorting does.
    private const int PairwiseMembersMax = 24;

    private static readonly SearchValues<byte> BytesToEscape =
        SearchValues.Create([.. Enumerable.Range(0, 0x20).Select(static code => (byte)code), (byte)'"', (byte)'\\']);

    [ThreadStatic]
    private static JsonRewriter? _cached;

    private readonly Comparison<Member> _byName;

    // The members of all open objects, outermost first.
    private Member[] _members = new Member[16];
    private byte[] _output = [];
    private byte[] _scratch = [];
    private int _memberCount;
    private int _length;
    private int _valueCount;
    private Form _form;

    // How much longer the copied numbers are than their originals, and whether any string got other escapes.
    private int _numberGrowth;
    private bool _hasRespelledText;

    private JsonRewriter() => _byName = (left, right) => NameOf(left).SequenceCompareTo(NameOf(right));

    private enum Form
    {
        Compact,
        Canonical,
        Hashed,
    }

    private ReadOnlySpan<byte> Written => _output.AsSpan(0, _length);

    /// <summary>Returns a copy that keeps the order of members and the spelling of numbers, or null if the JSON is invalid.</summary>
    public static byte[]? Compact(ReadOnlySpan<byte> json) => Rewrite(json, Form.Compact)?.ToArray();

    /// <summary>Returns the canonical form with the numbers of <see cref="HashedJson"/>. It is empty if the JSON is invalid.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="isCompact">True if the JSON is valid, and <see cref="Compact"/> wouldn't change it.</param>
    public static ReadOnlyMemory<byte> Hashed(ReadOnlySpan<byte> json, out bool isCompact)
    {
        isCompact = false;
        if (Rewrite(json, Form.Hashed) is not { } copy) return default;
        isCompact = !copy._hasRespelledText && copy._length - copy._numberGrowth == json.Length;
        return copy._output.Length > CachedBytesMax ? copy._output.AsMemory(0, copy._length) : copy.ToArray();
    }

    /// <summary>Returns the canonical form. If the JSON is invalid or canonical already, returns <paramref name="json"/> itself.</summary>
    public static ReadOnlySpan<byte> Canonical(ReadOnlySpan<byte> json) => CanonicalIfDifferent(json) is { } other ? other : json;

    /// <summary>
    /// Works like <see cref="Canonical"/>, but also returns <paramref name="json"/> itself if the canonical form has more than
    /// <paramref name="bytesMax"/> bytes. That form can be longer, because it writes out numbers such as <c>1e20</c>.
    /// </summary>
    public static ReadOnlyMemory<byte> ToCanonical(ReadOnlyMemory<byte> json, int bytesMax = int.MaxValue) =>
        CanonicalIfDifferent(json.Span) is { } other && other.Length <= bytesMax ? other : json;

    /// <summary>Returns true if two texts are identical, or have the same canonical form.</summary>
    public static bool AreEqual(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.SequenceEqual(right) || Canonical(left).SequenceEqual(Canonical(right));

    private static byte[]? CanonicalIfDifferent(ReadOnlySpan<byte> json) =>
        Rewrite(json, Form.Canonical) is { } copy && !copy.Written.SequenceEqual(json) ? copy.ToArray() : null;

    // Returns the instance that holds the copy until the thread's next call, or null if the JSON is invalid.
    private static JsonRewriter? Rewrite(ReadOnlySpan<byte> json, Form form)
    {
        var rewriter = _cached ??= new();
        return rewriter.TryCopy(json, form) ? rewriter : null;
    }

    // A large buffer isn't cached, so it can be given away.
    private byte[] ToArray() => _length == _output.Length && _length > CachedBytesMax ? _output : Written.ToArray();

    private bool TryCopy(ReadOnlySpan<byte> json, Form form)
    {
        if (json.IsEmpty || !Utf8.IsValid(json)) return false;
        (_form, _length, _memberCount, _valueCount, _numberGrowth, _hasRespelledText) = (form, 0, 0, 0, 0, false);
        if (_output.Length < json.Length) _output = GC.AllocateUninitializedArray<byte>(json.Length);
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DepthMax });
            return reader.Read() && TryCopyValue(ref reader) && !reader.Read();
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The reader reports invalid syntax and unpaired surrogates only by throwing.
            return false;
        }
        finally
        {
            if (Math.Max(_output.Length, _scratch.Length) > CachedBytesMax || _members.Length > CachedMembersMax) _cached = null;
        }
    }

    private bool TryCopyValue(ref Utf8JsonReader reader)
    {
        if (++_valueCount > ValuesMax) return false;
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject: return TryCopyObject(ref reader);
            case JsonTokenType.StartArray: return TryCopyArray(ref reader);
            case JsonTokenType.Number: return TryCopyNumber(reader.ValueSpan);
            case JsonTokenType.String: CopyString(ref reader); return true;
            default: Put(reader.ValueSpan); return true;
        }
    }

    private bool TryCopyArray(ref Utf8JsonReader reader)
    {
        Put('[');
        var start = _length;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (_length > start) Put(',');
            if (!TryCopyValue(ref reader)) return false;
        }

        Put(']');
        return true;
    }

    private bool TryCopyObject(ref Utf8JsonReader reader)
    {
        Put('{');
        var (first, start) = (_memberCount, _length);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            if (_length > start) Put(',');
            var memberStart = _length;
            var name = CopyString(ref reader);
            var (nameLength, unescaped) = (name.Length, name.Length + 2 == _length - memberStart ? null : name.ToArray());
            Put(':');
            if (!reader.Read() || !TryCopyValue(ref reader)) return false;
            if (_memberCount == _members.Length) Array.Resize(ref _members, 2 * _memberCount);
            _members[_memberCount++] = new Member(memberStart, _length, nameLength, unescaped);
        }

        var members = _members.AsSpan(first.._memberCount);
        _memberCount = first;
        if (_form == Form.Compact && members.Length <= PairwiseMembersMax)
        {
            if (HasDuplicate(members)) return false;
        }
        else if (!AreAscending(members))
        {
            members.Sort(_byName);
            // Sorted names fail to ascend only if one appears twice.
            if (!AreAscending(members)) return false;
            if (_form != Form.Compact) Reorder(members, start);
        }

        Put('}');
        return true;
    }

    private bool HasDuplicate(ReadOnlySpan<Member> members)
    {
        for (var index = 1; index < members.Length; index++)
        {
            foreach (var earlier in members[..index])
            {
                if (earlier.NameLength == members[index].NameLength && NameOf(earlier).SequenceEqual(NameOf(members[index]))) return true;
            }
        }

        return false;
    }

    private bool AreAscending(ReadOnlySpan<Member> members)
    {
        for (var index = 1; index < members.Length; index++)
        {
            if (NameOf(members[index - 1]).SequenceCompareTo(NameOf(members[index])) >= 0) return false;
        }

        return true;
    }

    private void Reorder(ReadOnlySpan<Member> members, int start)
    {
        var original = Scratch(_length - start);
        _output.AsSpan(start.._length).CopyTo(original);
        _length = start;
        foreach (var member in members)
        {
            if (_length > start) Put(',');
            Put(original[(member.Start - start)..(member.End - start)]);
        }
    }

    private bool TryCopyNumber(ReadOnlySpan<byte> text)
    {
        if (text.Length > JsonNumber.DigitsMax) return false;
        var exponent = text.IndexOfAny((byte)'e', (byte)'E');
        // A short number with at most two digits in its exponent is far from every limit.
        var isModest = text.Length < 100 && (exponent < 0 || text[(exponent + 1)..].TrimStart("+-"u8).Length <= 2);
        if (!isModest && !JsonNumber.Holds(Encoding.ASCII.GetString(text))) return false;
        var number = _form == Form.Compact ? text
            : exponent < 0 ? TrimZeros(text)
            : Encoding.ASCII.GetBytes(JsonNumber.TextOf(Encoding.ASCII.GetString(text)));
        if (_form == Form.Hashed && HashedJson.Normalize(number) is { } hashed) number = Encoding.ASCII.GetBytes(hashed);
        _numberGrowth += number.Length - text.Length;
        Put(number);
        return true;
    }

    private static ReadOnlySpan<byte> TrimZeros(ReadOnlySpan<byte> number)
    {
        if (number[^1] == '0' && number.Contains((byte)'.')) number = number.TrimEnd((byte)'0').TrimEnd((byte)'.');
        return number.SequenceEqual("-0"u8) ? "0"u8 : number;
    }

    // Returns the string without escapes. The span is valid until the next token is copied.
    private ReadOnlySpan<byte> CopyString(scoped ref Utf8JsonReader reader)
    {
        Put('"');
        var start = _length;
        if (!reader.ValueIsEscaped)
        {
            Put(reader.ValueSpan);
            Put('"');
            return _output.AsSpan(start..(_length - 1));
        }

        var text = Scratch(reader.ValueSpan.Length);
        text = text[..reader.CopyString(text)];
        var rest = text;
        for (; rest.IndexOfAny(BytesToEscape) is >= 0 and var index; rest = rest[(index + 1)..])
        {
            Put(rest[..index]);
            Escape(rest[index]);
        }

        Put(rest);
        _hasRespelledText |= !Written[start..].SequenceEqual(reader.ValueSpan);
        Put('"');
        return text;
    }

    private void Escape(byte character)
    {
        Put('\\');
        var index = "\"\\\b\t\n\f\r"u8.IndexOf(character);
        if (index >= 0) Put("\"\\btnfr"[index]);
        else Put([(byte)'u', (byte)'0', (byte)'0', "01"u8[character >> 4], "0123456789abcdef"u8[character & 0xf]]);
    }

    private ReadOnlySpan<byte> NameOf(Member member) =>
        member.Unescaped is { } name ? name : _output.AsSpan(member.Start + 1, member.NameLength);

    private Span<byte> Scratch(int length)
    {
        if (_scratch.Length < length) _scratch = GC.AllocateUninitializedArray<byte>(Math.Max(length, 2 * _scratch.Length));
        return _scratch.AsSpan(0, length);
    }

    private void Put(char ascii)
    {
        if (_length == _output.Length) Array.Resize(ref _output, 2 * _length);
        _output[_length++] = (byte)ascii;
    }

    private void Put(scoped ReadOnlySpan<byte> bytes)
    {
        if (_length + bytes.Length > _output.Length) Array.Resize(ref _output, 2 * (_length + bytes.Length));
        bytes.CopyTo(_output.AsSpan(_length));
        _length += bytes.Length;
    }

    // A member's range in the output. Its name follows the opening quote there, unless the name needs escapes.
    private readonly record struct Member(int Start, int End, int NameLength, byte[]? Unescaped);
}
