using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Swim.Core.Workflows;

/// <summary>
/// Parses RFC 8259 JSON into a <see cref="DocumentNode"/> tree, within the limits of <see cref="DocumentLimits"/>. It rejects comments,
/// trailing commas, duplicate names and unpaired surrogates. Invalid input never causes an exception.
/// </summary>
internal static class JsonDocumentReader
{
    /// <summary>Returns the tree, or the first error with its location.</summary>
    public static DocumentReading Read(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > DocumentLimits.JsonBytesMax) return new DocumentReading(TooLarge(utf8.Length));
        if (utf8.StartsWith("\uFEFF"u8)) utf8 = utf8[3..];
        var parser = new JsonTreeParser(utf8);
        if (!Utf8.IsValid(utf8))
            return new DocumentReading(parser.ErrorAt(Utf8Position.FirstInvalid(utf8), "This is not UTF-8: save the document as UTF-8."));
        try
        {
            var root = parser.ReadDocument();
            return root is null ? new DocumentReading(parser.Error!) : new DocumentReading(root);
        }
        catch (JsonException exception)
        {
            // Utf8JsonReader reports invalid syntax only by throwing. This is the one place that turns the exception into a result.
            return new DocumentReading(parser.SyntaxError(exception));
        }
    }

    /// <summary>Parses a string by converting it to UTF-8.</summary>
    internal static DocumentReading ReadText(string text)
    {
        const int OnStackMax = 512;
        if (text.Length > OnStackMax) return Read(Encoding.UTF8.GetBytes(text));
        Span<byte> utf8 = stackalloc byte[Encoding.UTF8.GetByteCount(text)];
        Encoding.UTF8.GetBytes(text, utf8);
        return Read(utf8);
    }

    private static DocumentError TooLarge(int bytes) => new(
        DocumentErrorCode.ResourceExhausted,
        $"The JSON document has {bytes} bytes; the limit is {DocumentLimits.JsonBytesMax}. Pass large data by reference.",
        0, 0, "$");
}
