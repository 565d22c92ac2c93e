using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Sharing;
using Swim.Node.Documents;

namespace Swim.Node.Serving;

/// <summary>Puts a placeholder for the concurrency key into short JSON documents, so that they become equal. It is thread-safe.</summary>
internal sealed class KeylessTexts
{
    private const int LengthMax = 4_096;

    // These only save making the same string again.
    private readonly string?[] _recent = new string?[32];

    /// <summary>Returns the document with the placeholder, and the key. A document without such a key stays as it is.</summary>
    public (string Document, string? Key) Split(string document, string format)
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
        return (TextOf(buffer[..(tailAt + tail.Length)]), key);
    }

    private string TextOf(ReadOnlySpan<byte> utf8)
    {
        var slot = StableHash.Of(utf8) % (ulong)_recent.Length;
        return _recent[slot] is { } known && Ascii.Equals(utf8, known) ? known : _recent[slot] = Encoding.UTF8.GetString(utf8);
    }
}
