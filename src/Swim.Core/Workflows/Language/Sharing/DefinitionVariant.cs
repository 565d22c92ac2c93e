using System.Buffers;
using System.Text.Json;

namespace Swim.Core.Workflows;

/// <summary>
/// The labels and the concurrency key in which a stored definition differs from a shared one. Either may be null. Splitting them off lets a
/// node keep one parsed definition in memory for many similar jobs.
/// </summary>
internal readonly record struct DefinitionVariant(string[]? Labels, string? Key)
{
    /// <summary>
    /// Extracts the labels and the key from a canonical definition, and writes the remaining bytes, with placeholders, to <c>rest</c>.
    /// Returns null if there is nothing to extract.
    /// </summary>
    public static DefinitionVariant? Extract(ReadOnlySpan<byte> canonical, IBufferWriter<byte> rest)
    {
        if (canonical.IndexOf("\"labels\""u8) < 0 && canonical.IndexOf("\"concurrency\""u8) < 0) return null;
        var parts = VaryingParts.Find(canonical, isStored: true);
        var copied = 0;
        string[]? labels = null;
        if (parts.LabelsRange is { } at)
        {
            labels = ReadLabels(canonical[at]);
            if (labels is null) return null;
            rest.Write(canonical[..at.Start]);
            rest.Write("""{"_":""}"""u8);
            copied = at.End.Value;
        }

        if (parts.Key is not null)
        {
            if (parts.KeyRange.Start.Value < copied) return null;
            rest.Write(canonical[copied..parts.KeyRange.Start]);
            rest.Write(VaryingParts.KeyPlaceholderJson);
            copied = parts.KeyRange.End.Value;
        }

        rest.Write(canonical[copied..]);
        return copied == 0 ? null : new DefinitionVariant(labels, parts.Key);
    }

    /// <summary>
    /// Applies the labels and the key to the shared definition, which was parsed from the remaining bytes. Returns null if that isn't
    /// possible, in which case the caller must parse the original bytes.
    /// </summary>
    public WorkflowDefinition? ApplyTo(WorkflowDefinition? shared)
    {
        if (shared is not { Template: null }) return null;
        var tasks = Key is null ? shared.Tasks : WithKey(shared.Tasks, Key);
        return tasks is null ? null : shared with { Shared = shared, Tasks = tasks, Labels = Labels ?? shared.Labels };
    }

    private static TaskDefinition[]? WithKey(IReadOnlyList<TaskDefinition> shared, string key)
    {
        var tasks = shared.ToArray();
        var matchCount = 0;
        foreach (ref var task in tasks.AsSpan())
        {
            for (var at = 0; at < task.Scheduling.Limits.Count; at++)
            {
                if (task.Scheduling.Limits[at].Key != VaryingParts.KeyPlaceholder) continue;
                var limits = task.Scheduling.Limits.ToArray();
                limits[at] = limits[at] with { Key = key };
                task = task with { Scheduling = task.Scheduling with { Limits = limits } };
                matchCount++;
            }
        }

        return matchCount == 1 ? tasks : null;
    }

    // Returns null if the labels are invalid, or aren't in the form that nodes write.
    private static string[]? ReadLabels(ReadOnlySpan<byte> json)
    {
        if (json.Length > LabelRules.BytesMax) return null;
        Span<char> buffer = stackalloc char[json.Length];
        var labels = new List<string>(1);
        var reader = new Utf8JsonReader(json);
        reader.Read();
        var previous = ReadOnlySpan<byte>.Empty;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueIsEscaped || reader.ValueSpan.SequenceCompareTo(previous) <= 0) return null;
            previous = reader.ValueSpan;
            if (ReadLabel(ref reader, buffer) is not { } label) return null;
            labels.Add(label);
        }

        labels.Sort(StringComparer.Ordinal);
        return labels.Count is > 0 and <= LabelRules.CountMax ? [.. labels] : null;
    }

    private static string? ReadLabel(ref Utf8JsonReader reader, scoped Span<char> buffer)
    {
        try
        {
            var name = buffer[..reader.CopyString(buffer)];
            if (!reader.Read() || reader.TokenType != JsonTokenType.String) return null;
            var value = buffer.Slice(name.Length, reader.CopyString(buffer[name.Length..]));
            return LabelRules.IsValid(name, value) ? string.Concat(name, "=", value) : null;
        }
        catch (InvalidOperationException)
        {
            // The text is not valid Unicode.
            return null;
        }
    }
}
