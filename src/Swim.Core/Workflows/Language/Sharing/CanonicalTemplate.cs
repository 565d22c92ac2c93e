namespace Swim.Core.Workflows;

/// <summary>
/// Produces the canonical bytes of a job's definition from a cached template, by substituting the labels and the concurrency key. Jobs of
/// one handler often differ only in those, so this avoids compiling each job's document. An instance is thread-safe.
/// </summary>
internal sealed class CanonicalTemplate(byte[] canonical)
{
    private readonly Range? _labelsAt = VaryingParts.Find(canonical).LabelsRange;

    // The offset of the key's placeholder, or -1 unless it occurs exactly once.
    private readonly int _keyAt =
        canonical.AsSpan().Count(VaryingParts.KeyPlaceholderJson) == 1 ? canonical.AsSpan().IndexOf(VaryingParts.KeyPlaceholderJson) : -1;

    /// <summary>
    /// Returns the bytes with the given labels and key, either of which may be omitted. Sorts <c>labels</c> in place. Returns null if the
    /// template has no unambiguous position for one of them.
    /// </summary>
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
