using System.Text.Json;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Reading;

namespace Swim.Core.Workflows.Sharing;

/// <summary>
/// Locates what differs among the jobs of one handler in a JSON document: its labels, and its last literal concurrency key. With
/// placeholders for these, one reading serves all such jobs.
/// </summary>
internal struct VaryingParts
{
    public const string KeyPlaceholder = "swim-key-placeholder";

    private static readonly JsonReaderOptions Options = new() { MaxDepth = 2 * DocumentLimits.DepthMax };

    public static ReadOnlySpan<byte> KeyPlaceholderJson => "\"swim-key-placeholder\""u8;

    /// <summary>Gets the bytes of the object that holds the labels, or null if there is none.</summary>
    public Range? LabelsAt { get; private set; }

    /// <summary>Gets the key, or null if there is none that every reader would accept as it is.</summary>
    public string? Key { get; private set; }

    /// <summary>Gets the bytes of the key, with its quotes.</summary>
    public Range KeyAt { get; private set; }

    /// <summary>Searches a document. It finds nothing in one that is malformed.</summary>
    public static VaryingParts In(ReadOnlySpan<byte> json)
    {
        var parts = default(VaryingParts);
        try
        {
            var reader = new Utf8JsonReader(json, Options);
            reader.Read();
            parts.ReadWorkflow(ref reader);
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return default;
        }

        if (json.IndexOf(KeyPlaceholderJson) >= 0) parts.Key = null;
        return parts;
    }

    /// <summary>True for a key that can replace the placeholder as it is.</summary>
    public static bool IsLiteral(ReadOnlySpan<char> key) =>
        key.Length is > 0 and <= SchedulingReader.KeyLengthMax && !key.Contains('$') && !key.Contains("{{", StringComparison.Ordinal);

    private static bool NextMember(ref Utf8JsonReader reader) => reader.Read() && reader.TokenType == JsonTokenType.PropertyName;

    private static bool NextItem(ref Utf8JsonReader reader) => reader.Read() && reader.TokenType != JsonTokenType.EndArray;

    // This moves on to the value if the reader is at that name.
    private static bool Enter(ref Utf8JsonReader reader, ReadOnlySpan<byte> name) => reader.ValueTextEquals(name) && reader.Read();

    private void ReadWorkflow(ref Utf8JsonReader reader)
    {
        while (NextMember(ref reader))
        {
            if (Enter(ref reader, "labels"u8))
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                if (reader.TokenType == JsonTokenType.EndObject) LabelsAt = start..(int)reader.BytesConsumed;
            }
            else if (Enter(ref reader, "tasks"u8) && reader.TokenType == JsonTokenType.StartArray)
            {
                while (NextItem(ref reader)) ReadTask(ref reader);
            }
            else reader.Skip();
        }
    }

    private void ReadTask(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            reader.Skip();
            return;
        }

        while (NextMember(ref reader))
        {
            if (!Enter(ref reader, "concurrency"u8)) reader.Skip();
            else if (reader.TokenType != JsonTokenType.StartArray) ReadLimit(ref reader);
            else
            {
                while (NextItem(ref reader)) ReadLimit(ref reader);
            }
        }
    }

    private void ReadLimit(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            ReadKey(ref reader, mayBeNumeric: false);
            return;
        }

        while (NextMember(ref reader))
        {
            if (Enter(ref reader, "key"u8)) ReadKey(ref reader, mayBeNumeric: true);
            else reader.Skip();
        }
    }

    private void ReadKey(ref Utf8JsonReader reader, bool mayBeNumeric)
    {
        reader.Skip();
        if (reader.TokenType != JsonTokenType.String) return;
        var key = reader.GetString();
        if (!IsLiteral(key) || !(mayBeNumeric || key.AsSpan().ContainsAnyExceptInRange('0', '9'))) return;
        Key = key;
        KeyAt = (int)reader.TokenStartIndex..(int)reader.BytesConsumed;
    }
}
