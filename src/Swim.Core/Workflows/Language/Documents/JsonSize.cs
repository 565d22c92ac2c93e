using System.Buffers;

namespace Swim.Core.Workflows.Documents;

/// <summary>What JSON takes in memory once it is read, told without reading it: a list of small numbers grows fifty times.</summary>
public static class JsonSize
{
    /// <summary>Bytes of one value or name in a tree, beside its characters.</summary>
    public const int OfValue = 112;

    private static readonly SearchValues<byte> Marks = SearchValues.Create("\",:[{"u8);

    /// <summary>An estimate in bytes, for any text.</summary>
    public static long InMemory(ReadOnlySpan<byte> json)
    {
        var bytes = (2L * json.Length) + OfValue;
        while (json.IndexOfAny(Marks) is >= 0 and var at)
        {
            if (json[at] != '"') bytes += OfValue;
            json = json[at] == '"' ? AfterText(json[(at + 1)..]) : json[(at + 1)..];
        }

        return bytes;
    }

    private static ReadOnlySpan<byte> AfterText(ReadOnlySpan<byte> json)
    {
        while (json.IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var at)
        {
            if (json[at] == '"') return json[(at + 1)..];
            json = json[Math.Min(at + 2, json.Length)..];
        }

        return [];
    }
}
