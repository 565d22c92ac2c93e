using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Validated user data, such as an input, a result or a signal's payload. Members keep their order, and numbers keep their spelling. White
/// space is removed, and strings have the escapes of canonical JSON, so that search and masking need to know only one spelling of a text.
/// The default value means that there is no data.
/// </summary>
internal readonly struct UserJson
{
    private static readonly DocumentNode AnyText = DocumentNode.Text("", 0, 0);
    private static readonly DocumentNode AnyNumber = DocumentNode.Number("0", 0, 0);

    private readonly byte[]? _bytes;

    private UserJson(byte[] bytes) => _bytes = bytes;

    /// <summary>The bytes to store and to pass on. They are empty if there is no data.</summary>
    public byte[] Bytes => _bytes ?? [];

    /// <summary>True unless this is the default value.</summary>
    public bool IsGiven => _bytes is not null;

    /// <summary>Validates JSON without a tree. It accepts and reports exactly what <see cref="JsonDocumentReader"/> does.</summary>
    public static bool TryRead(ReadOnlySpan<byte> utf8, out UserJson json, [NotNullWhen(false)] out DocumentError? error)
    {
        var bytes = utf8.Length > DocumentLimits.JsonBytesMax ? null : JsonRewriter.Compact(utf8.StartsWith("\uFEFF"u8) ? utf8[3..] : utf8);
        json = bytes is null ? default : new UserJson(bytes);
        error = bytes is null
            ? JsonDocumentReader.Read(utf8).Error ?? throw new InvalidOperationException("The two JSON readers disagree.")
            : null;
        return error is null;
    }

    /// <summary>Validates a string by converting it to UTF-8.</summary>
    public static bool TryRead(string text, out UserJson json, [NotNullWhen(false)] out DocumentError? error)
    {
        const int OnStackMax = 1_024;
        Span<byte> utf8 = stackalloc byte[OnStackMax];
        var fits = Encoding.UTF8.TryGetBytes(text, utf8, out var length);
        return TryRead(fits ? utf8[..length] : Encoding.UTF8.GetBytes(text), out json, out error);
    }

    /// <summary>
    /// Validates a string, and gets the form of <see cref="JsonRewriter.Hashed"/> from the same pass. That form is empty if the text starts
    /// with a byte order mark. Only text with white space or other escapes needs a second pass.
    /// </summary>
    public static bool TryRead(
        string text, out UserJson json, out ReadOnlyMemory<byte> hashed, [NotNullWhen(false)] out DocumentError? error)
    {
        var (utf8, isCompact) = (Encoding.UTF8.GetBytes(text), false);
        hashed = utf8.Length > DocumentLimits.JsonBytesMax ? default : JsonRewriter.Hashed(utf8, out isCompact);
        if (!isCompact) return TryRead(utf8, out json, out error);
        json = new UserJson(utf8);
        error = null;
        return true;
    }

    /// <summary>
    /// Returns the data as a tree. In the objects at <paramref name="depth"/>, an object in the member <paramref name="unparsed"/> becomes
    /// <see cref="DocumentNode.Unparsed"/>. The root has depth 0.
    /// </summary>
    public DocumentNode ToTree(string unparsed, int depth) => new JsonTreeParser(Bytes) { Unparsed = (unparsed, depth) }.ReadDocument()!;

    /// <summary>Returns the data as the input against which a document is validated. Its nodes are created on demand.</summary>
    public RunInput ToRunInput() => new(IsGiven, IsGiven ? JsonNode.Parse(Bytes) : null);

    /// <summary>
    /// Returns a tree of the data's names and types, or null if there is no data. Strings and numbers are placeholders, and objects and
    /// arrays at <paramref name="depth"/> are empty. The root has depth 0.
    /// </summary>
    public DocumentNode? Outline(int depth)
    {
        if (!IsGiven) return null;
        var reader = new Utf8JsonReader(Bytes);
        reader.Read();
        return Outline(ref reader, depth);
    }

    // Leaves the reader at the start of an object or array whose contents aren't wanted.
    private static DocumentNode Outline(ref Utf8JsonReader reader, int depth) => reader.TokenType switch
    {
        JsonTokenType.StartObject => DocumentNode.Map(depth == 0 ? [] : MembersOf(ref reader, depth - 1), 0, 0),
        JsonTokenType.StartArray => DocumentNode.List(depth == 0 ? [] : ItemsOf(ref reader, depth - 1), 0, 0),
        JsonTokenType.String => AnyText,
        JsonTokenType.Number => AnyNumber,
        JsonTokenType.Null => DocumentNode.Null(0, 0),
        _ => DocumentNode.Boolean(reader.GetBoolean(), 0, 0),
    };

    private static List<DocumentMember> MembersOf(ref Utf8JsonReader reader, int depth)
    {
        var members = new List<DocumentMember>();
        for (; reader.Read() && reader.TokenType != JsonTokenType.EndObject; reader.Skip())
        {
            var name = reader.GetString()!;
            reader.Read();
            members.Add(new DocumentMember(name, 0, 0, Outline(ref reader, depth)));
        }

        return members;
    }

    private static List<DocumentNode> ItemsOf(ref Utf8JsonReader reader, int depth)
    {
        var items = new List<DocumentNode>();
        for (; reader.Read() && reader.TokenType != JsonTokenType.EndArray; reader.Skip()) items.Add(Outline(ref reader, depth));
        return items;
    }
}
