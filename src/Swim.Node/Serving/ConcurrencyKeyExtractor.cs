using System.Text;
using Swim.Core.Workflows;
using Swim.Node.Documents;

namespace Swim.Node.Serving;

/// <summary>
/// Replaces the concurrency key in a short JSON workflow document with a placeholder. Documents that differ only in that key then have the
/// same text, and share one entry in the cache of validated documents.
/// </summary>
internal static class ConcurrencyKeyExtractor
{
    private const int LengthMax = 4_096;

    /// <summary>Returns the document with the placeholder, and the key. A document without such a key is returned unchanged.</summary>
    public static (string Document, string? Key) Split(string document, string format)
    {
        var mayHaveKey = document.Length <= LengthMax && document.Contains("\"concurrency\"", StringComparison.Ordinal);
        if (!mayHaveKey || !WorkflowDocument.IsJson(document, format)) return (document, null);
        var placeholder = VaryingParts.KeyPlaceholderJson;
        Span<byte> buffer = stackalloc byte[Encoding.UTF8.GetByteCount(document) + placeholder.Length];
        var json = buffer[..Encoding.UTF8.GetBytes(document, buffer)];
        if (VaryingParts.Find(json) is not { Key: { } key, KeyRange: var at }) return (document, null);
        var tail = json[at.End..];
        var tailAt = at.Start.Value + placeholder.Length;
        tail.CopyTo(buffer[tailAt..]);
        placeholder.CopyTo(buffer[at.Start..]);
        return (Encoding.UTF8.GetString(buffer[..(tailAt + tail.Length)]), key);
    }
}
