using System.Buffers;
using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// Estimates how much memory JSON will take once it is parsed, without parsing it. The length alone is misleading, because a list of small
/// numbers grows fiftyfold.
/// </summary>
internal static class JsonSize
{
    /// <summary>The memory that one value or name takes in a tree, in addition to its characters.</summary>
    public const int OfValue = 112;

    private static readonly SearchValues<byte> Delimiters = SearchValues.Create("\",:[{"u8);

    /// <summary>Returns the estimate in bytes. The text doesn't have to be valid JSON.</summary>
    public static long InMemory(ReadOnlySpan<byte> json)
    {
        var bytes = (2L * json.Length) + OfValue;
        while (json.IndexOfAny(Delimiters) is >= 0 and var at)
        {
            // Each comma, colon or opening bracket introduces one value or name. The contents of strings are skipped.
            if (json[at] != '"') bytes += OfValue;
            json = json[at] == '"' ? SkipString(json[(at + 1)..]) : json[(at + 1)..];
        }

        return bytes;
    }

    /// <summary>Returns at least <see cref="InMemory"/>, and is much faster, because it also counts the delimiters in strings.</summary>
    public static long UpperBoundOf(string json)
    {
        var text = json.AsSpan();
        var values = 1L + text.Count(',') + text.Count(':') + text.Count('[') + text.Count('{');
        return (2L * Encoding.UTF8.GetByteCount(json)) + (values * OfValue);
    }

    private static ReadOnlySpan<byte> SkipString(ReadOnlySpan<byte> json)
    {
        while (json.IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var at)
        {
            if (json[at] == '"') return json[(at + 1)..];
            json = json[Math.Min(at + 2, json.Length)..];
        }

        return [];
    }
}
