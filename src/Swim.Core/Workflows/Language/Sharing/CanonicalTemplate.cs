using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Sharing;

/// <summary>Writes the canonical bytes of a definition with other labels, or with a key for its placeholder. It is thread-safe.</summary>
internal sealed class CanonicalTemplate(byte[] canonical)
{
    private readonly Range? _labelsAt = VaryingParts.In(canonical).LabelsAt;

    private readonly int _keyAt =
        canonical.AsSpan().Count(VaryingParts.KeyPlaceholderJson) == 1 ? canonical.AsSpan().IndexOf(VaryingParts.KeyPlaceholderJson) : -1;

    /// <summary>Replaces those that are given, and sorts the labels for that. Returns null if one of them has no clear place.</summary>
    public byte[]? Fill(Span<KeyValuePair<string, string>> labels, string? key)
    {
        var buffer = CanonicalBuffer.Rent();
        var copied = 0;
        if (!labels.IsEmpty)
        {
            if (_labelsAt is not { } at) return null;
            buffer.Raw(canonical.AsSpan(..at.Start));
            buffer.TextMap(labels);
            copied = at.End.Value;
        }

        if (key is not null)
        {
            if (_keyAt < copied) return null;
            buffer.Raw(canonical.AsSpan(copied.._keyAt));
            buffer.Text(key);
            copied = _keyAt + VaryingParts.KeyPlaceholderJson.Length;
        }

        buffer.Raw(canonical.AsSpan(copied));
        return buffer.Finish();
    }
}
