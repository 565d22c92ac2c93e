namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>CEL counts the characters of a string in code points; .NET counts in UTF-16 units.</summary>
internal static class CodePoints
{
    public static long Count(ReadOnlySpan<char> text)
    {
        var count = 0;
        foreach (var _ in text.EnumerateRunes()) count++;
        return count;
    }

    /// <summary>Where the code point with this index begins. The end of the text is a place too; null outside.</summary>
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
