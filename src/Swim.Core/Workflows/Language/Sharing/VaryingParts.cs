using System.Text.Json;

namespace Swim.Core.Workflows;

/// <summary>
/// Locates the parts of a JSON workflow document that vary among the jobs of one handler: the labels, and one literal concurrency key (the
/// last, if there are several). With placeholders for these parts, one parsed definition can serve all those jobs.
/// </summary>
internal struct VaryingParts
{
    public const string KeyPlaceholder = "swim-key-placeholder";

    private static readonly JsonReaderOptions Options = new() { MaxDepth = 2 * DocumentLimits.DepthMax };

    // The expressions with which a client escapes a dollar sign and an opening brace in a key, in the submitted and the stored syntax.
    private static readonly (string Submitted, string Stored)[] Escapes =
    [
        EscapeOf(@"true ? '\x24' : $RUN"), EscapeOf(@"true ? '\x7b' : $RUN"),
    ];

    private bool _isStored;

    public static ReadOnlySpan<byte> KeyPlaceholderJson => "\"swim-key-placeholder\""u8;

    /// <summary>Gets the byte range of the <c>labels</c> object, or null if there is none.</summary>
    public Range? LabelsRange { get; private set; }

    /// <summary>
    /// Gets the concurrency key, or null if the document has none that can be substituted. A key with references or an invalid length
    /// doesn't qualify, because the workflow reader would rewrite or reject it.
    /// </summary>
    public string? Key { get; private set; }

    /// <summary>Gets the byte range of the key, including its quotes.</summary>
    public Range KeyRange { get; private set; }

    /// <summary>Searches a submitted or a stored document. Nothing is found if the document is malformed.</summary>
    public static VaryingParts Find(ReadOnlySpan<byte> json, bool isStored = false)
    {
        var parts = new VaryingParts { _isStored = isStored };
        try
        {
            var reader = new Utf8JsonReader(json, Options);
            reader.Read();
            parts.ReadWorkflow(ref reader);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return default;
        }

        // If the document already contains the placeholder, substituting the key would be ambiguous.
        if (json.IndexOf(KeyPlaceholderJson) >= 0) parts.Key = null;
        return parts;
    }

    /// <summary>Converts a key that has no references except for a client's escapes to the stored syntax, without parsing it.</summary>
    public static string ToStored(string escaped) =>
        Escapes.Aggregate(escaped, static (key, escape) => key.Replace(escape.Submitted, escape.Stored, StringComparison.Ordinal));

    private static (string, string) EscapeOf(string expression) =>
        ("${{ " + expression + " }}", Variables.OfExpression(expression).ToString());

    // Returns true if a submitted key has a valid length and no references, so that it can replace the placeholder without being parsed.
    private static bool IsLiteral(ReadOnlySpan<char> key) =>
        key.Length is > 0 and <= SchedulingReader.KeyLengthMax && !key.Contains('$') && !key.Contains("{{", StringComparison.Ordinal);

    // The same for a stored key. Escapes are allowed, because they add no dependency and can't be invalid.
    private static bool IsStoredLiteral(string key) => key.Length > 0 && !ValueTemplate.IsIn(
        Escapes.Aggregate(key, static (rest, escape) => rest.Replace(escape.Stored, " ", StringComparison.Ordinal)));

    private static bool NextMember(ref Utf8JsonReader reader) => reader.Read() && reader.TokenType == JsonTokenType.PropertyName;

    private static bool NextItem(ref Utf8JsonReader reader) => reader.Read() && reader.TokenType != JsonTokenType.EndArray;

    // Advances to the value if the reader is at a property with this name.
    private static bool TryEnter(ref Utf8JsonReader reader, ReadOnlySpan<byte> name) => reader.ValueTextEquals(name) && reader.Read();

    private void ReadWorkflow(ref Utf8JsonReader reader)
    {
        while (NextMember(ref reader))
        {
            if (TryEnter(ref reader, "labels"u8))
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                if (reader.TokenType == JsonTokenType.EndObject) LabelsRange = start..(int)reader.BytesConsumed;
            }
            else if (TryEnter(ref reader, "tasks"u8) && reader.TokenType == JsonTokenType.StartArray)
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
            if (!TryEnter(ref reader, "concurrency"u8)) reader.Skip();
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
            if (TryEnter(ref reader, "key"u8)) ReadKey(ref reader, mayBeNumeric: true);
            else reader.Skip();
        }
    }

    private void ReadKey(ref Utf8JsonReader reader, bool mayBeNumeric)
    {
        reader.Skip();
        if (reader.TokenType != JsonTokenType.String) return;
        var key = reader.GetString()!;
        if (!(_isStored ? IsStoredLiteral(key) : IsLiteral(key))) return;

        // A key that consists only of digits is valid in `{ key: "4" }`, but the workflow reader rejects it as `concurrency: "4"`.
        if (!mayBeNumeric && !key.AsSpan().ContainsAnyExceptInRange('0', '9')) return;
        Key = key;
        KeyRange = (int)reader.TokenStartIndex..(int)reader.BytesConsumed;
    }
}
