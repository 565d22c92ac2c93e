namespace Swim.Core.Workflows;

/// <summary>
/// Measures and indexes strings in Unicode code points, as the expression language CEL requires, whereas .NET uses UTF-16 code units.
/// </summary>
internal static class CodePoints
{
    public static long Count(ReadOnlySpan<char> text)
    {
        var count = 0;
        foreach (var _ in text.EnumerateRunes()) count++;
        return count;
    }

    /// <summary>
    /// Returns the UTF-16 offset of the code point with this index. The index just past the last code point is valid too. Returns null if
    /// the index is out of range.
    /// </summary>
    public static int? Offset(string text, long index)
    {
        var offset = 0;
        for (; index > 0 && offset < text.Length; index--) offset += Width(text, offset);
        return index == 0 ? offset : null;
    }

    public static int Width(string text, int offset) => offset < text.Length && char.IsSurrogatePair(text, offset) ? 2 : 1;

    public static string Reverse(string text) => string.Create(text.Length, text, static (reversed, from) =>
    {
        var end = reversed.Length;
        foreach (var rune in from.EnumerateRunes()) rune.EncodeToUtf16(reversed[(end -= rune.Utf16SequenceLength)..]);
    });
}
