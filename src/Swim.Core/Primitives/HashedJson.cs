using System.Buffers;
using System.Text;

namespace Swim.Core.Primitives;

/// <summary>
/// Normalizes canonical JSON before it is hashed into a workflow ID. Canonical JSON keeps very small and very long numbers without an
/// exponent if they were written that way, and this class rewrites them in the form of <see cref="JsonNumber.ToString"/>. Equal values
/// therefore have equal hashes, and a document has the same ID in every release.
/// </summary>
internal static class HashedJson
{
    private static readonly SearchValues<byte> Beginnings = SearchValues.Create("\"-0123456789"u8);
    private static readonly SearchValues<byte> NumberUnits = SearchValues.Create("+-.0123456789Ee"u8);

    /// <summary>
    /// Returns the bytes to hash, which are <paramref name="canonical"/> itself if no number changes. Input that isn't valid JSON is
    /// tolerated.
    /// </summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> canonical)
    {
        ArrayBufferWriter<byte>? changed = null;
        var (copied, at) = (0, 0);
        while (canonical[at..].IndexOfAny(Beginnings) is >= 0 and var next)
        {
            at += next;
            var length = canonical[at] == '"' ? StringLength(canonical[at..]) : NumberLength(canonical[at..]);
            if (canonical[at] != '"' && Change(canonical.Slice(at, length)) is { } number)
            {
                changed ??= new ArrayBufferWriter<byte>(canonical.Length);
                changed.Write(canonical[copied..at]);
                Encoding.ASCII.GetBytes(number, changed);
                copied = at + length;
            }

            at += length;
        }

        if (changed is null) return canonical;
        changed.Write(canonical[copied..]);
        return changed.WrittenSpan;
    }

    private static string? Change(ReadOnlySpan<byte> number)
    {
        if (!MayChange(number.TrimStart((byte)'-')) || number.Length > JsonNumber.DigitsMax) return null;
        var text = Encoding.ASCII.GetString(number);
        return JsonNumber.TryParse(text, out var value) && value.ToString() is var hashed && hashed != text ? hashed : null;
    }

    // A quick test without arithmetic, because almost no number changes.
    private static bool MayChange(ReadOnlySpan<byte> digits) =>
        digits.StartsWith("0.000000"u8) || (digits.Length > JsonNumber.CanonicalDigitsMax && digits.IndexOfAny((byte)'.', (byte)'e') is < 0 or > JsonNumber.CanonicalDigitsMax);

    private static int NumberLength(ReadOnlySpan<byte> text) => text.IndexOfAnyExcept(NumberUnits) is >= 0 and var end ? end : text.Length;

    private static int StringLength(ReadOnlySpan<byte> text)
    {
        for (var at = 1; text[at..].IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var next;)
        {
            at += next;
            if (text[at] == '"') return at + 1;
            at = Math.Min(at + 2, text.Length);
        }

        return text.Length;
    }
}
