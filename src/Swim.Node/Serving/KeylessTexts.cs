using System.Text;
using Swim.Core.Workflows.Sharing;
using Swim.Node.Documents;

namespace Swim.Node.Serving;

/// <summary>Puts a placeholder for the concurrency key into short JSON documents, so that they become equal.</summary>
internal static class KeylessTexts
{
    private const int LengthMax = 4_096;

    /// <summary>Returns the document with the placeholder, and the key. A document without such a key stays as it is.</summary>
    public static (string Document, string? Key) Split(string document, string format)
    {
        var mayHaveKey = document.Length <= LengthMax && document.Contains("\"concurrency\"", StringComparison.Ordinal);
        if (!mayHaveKey || !WorkflowDocument.IsJson(document, format)) return (document, null);
        var placeholder = VaryingParts.KeyPlaceholderJson;
        Span<byte> buffer = stackalloc byte[Encoding.UTF8.GetByteCount(document) + placeholder.Length];
        var json = buffer[..Encoding.UTF8.GetBytes(document, buffer)];
        if (VaryingParts.In(json) is not { Key: { } key, KeyAt: var at }) return (document, null);
        var tail = json[at.End..];
        var tailAt = at.Start.Value + placeholder.Length;
        tail.CopyTo(buffer[tailAt..]);
        placeholder.CopyTo(buffer[at.Start..]);
        return (Encoding.UTF8.GetString(buffer[..(tailAt + tail.Length)]), key);
    }
}
