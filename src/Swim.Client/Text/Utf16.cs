using System.Buffers;
using System.Text;

namespace Swim.Client;

/// <summary>Checks strings that are about to be stored as UTF-8.</summary>
internal static class Utf16
{
    /// <summary>Returns false if the text contains half of a surrogate pair, which UTF-8 can't represent.</summary>
    public static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var start)
        {
            if (Rune.DecodeFromUtf16(text[start..], out _, out var length) != OperationStatus.Done) return false;
            text = text[(start + length)..];
        }

        return true;
    }
}
