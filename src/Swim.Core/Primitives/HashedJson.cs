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
    /// <summary>
    /// Returns the bytes to hash, which are <paramref name="canonical"/> itself if no number changes. Input that isn't valid JSON is
    /// tolerated.
    /// </summary>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> canonical)
    {
        ArrayBufferWriter<byte>? rewritten = null;
        var copiedUpTo = 0;
        for (var offset = 0; JsonNumberScanner.FindNext(canonical, ref offset) is > 0 and var length; offset += length)
        {
            if (Normalize(canonical.Slice(offset, length)) is not { } number) continue;
            rewritten ??= new ArrayBufferWriter<byte>(canonical.Length);
            rewritten.Write(canonical[copiedUpTo..offset]);
            Encoding.ASCII.GetBytes(number, rewritten);
            copiedUpTo = offset + length;
        }

        if (rewritten is null) return canonical;
        rewritten.Write(canonical[copiedUpTo..]);
        return rewritten.WrittenSpan;
    }

    /// <summary>Returns the text to hash for one canonical number, or null if that is the number itself.</summary>
    public static string? Normalize(ReadOnlySpan<byte> number)
    {
        if (!MayChange(number.TrimStart((byte)'-')) || number.Length > JsonNumber.DigitsMax) return null;
        var text = Encoding.ASCII.GetString(number);
        return JsonNumber.TryParse(text, out var value) && value.ToString() is var hashed && hashed != text ? hashed : null;
    }

    // A quick test without arithmetic, because almost no number changes. A number can change only if it is below 0.000001, or has too many
    // digits before its decimal point.
    private static bool MayChange(ReadOnlySpan<byte> digits) =>
        digits.StartsWith("0.000000"u8) || (digits.Length > JsonNumber.CanonicalDigitsMax
            && digits.IndexOfAny((byte)'.', (byte)'e') is < 0 or > JsonNumber.CanonicalDigitsMax);
}
