using System.Text;
using System.Text.Unicode;
using Swim.Core.Workflows;
using YamlDotNet.Core;

namespace Swim.Node.Documents;

/// <summary>Parses the JSON-compatible subset of YAML into a document tree, subject to <see cref="DocumentLimits"/>.</summary>
/// <remarks>
/// <para>
/// The input must be a single document without anchors, aliases, tags or merge keys. Plain scalars follow the YAML 1.2 core schema. Invalid
/// input produces an error result, never an exception.
/// </para>
/// <para>The reader doesn't use a deserializer, because a deeply nested document could overflow a deserializer's stack.</para>
/// </remarks>
internal static class YamlDocumentReader
{
    /// <summary>Parses a YAML document from a string. A string that exceeds the size limit is rejected without being copied.</summary>
    /// <param name="text">The string to parse.</param>
    /// <returns>A result that contains either the document tree, or the first error and its location.</returns>
    public static DocumentReading ReadText(string text) => Encoding.UTF8.GetByteCount(text) is > DocumentLimits.YamlBytesMax and var bytes
        ? TooLarge(bytes)
        : Read(Encoding.UTF8.GetBytes(text));

    /// <summary>Parses a YAML document from UTF-8 bytes.</summary>
    /// <param name="utf8">The bytes to parse.</param>
    /// <returns>A result that contains either the document tree, or the first error and its location.</returns>
    public static DocumentReading Read(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > DocumentLimits.YamlBytesMax) return TooLarge(utf8.Length);
        if (!Utf8.IsValid(utf8)) return ErrorAt(utf8, Utf8Position.FirstInvalid(utf8), "This is not UTF-8: save the document as UTF-8.");
        if (utf8.StartsWith("\uFEFF"u8)) utf8 = utf8[3..];
        // YamlDotNet treats a null character as the end of the text.
        if (utf8.IndexOf((byte)0) is >= 0 and var zero)
            return ErrorAt(
                utf8, zero, "This is the character U+0000, which YAML does not allow: remove it, or save the document as UTF-8.");
        var text = Encoding.UTF8.GetString(utf8);
        using var reader = new StringReader(text);
        var builder = new YamlTreeBuilder(new Scanner(reader, skipComments: true));
        try
        {
            var root = builder.ReadDocument();
            return root is null ? new DocumentReading(builder.Error!) : new DocumentReading(root);
        }
        catch (YamlException exception)
        {
            // The parser reports invalid syntax only by throwing. This is the only place that handles its exceptions.
            return new DocumentReading(builder.SyntaxError(exception, text));
        }
    }

    private static DocumentReading ErrorAt(ReadOnlySpan<byte> utf8, int offset, string message)
    {
        var (line, column) = Utf8Position.PlaceOf(utf8, offset);
        return new DocumentReading(new DocumentError(DocumentErrorCode.InvalidArgument, message, line, column, "$"));
    }

    private static DocumentReading TooLarge(int bytes) => new(new DocumentError(
        DocumentErrorCode.ResourceExhausted,
        $"The YAML document has {bytes} bytes; the limit is {DocumentLimits.YamlBytesMax}. Send JSON, or pass large data by reference.",
        0, 0, "$"));
}
