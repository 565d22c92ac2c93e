using System.Text;
using System.Text.Unicode;
using Swim.Core.Workflows;

namespace Swim.Node.Documents;

/// <summary>Decodes a file or a request body as UTF-8, or as the encoding that its byte order mark names.</summary>
internal static class TextDecoding
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>
    /// Returns the text without its byte order mark. If the bytes aren't valid text, returns null and sets <paramref name="error"/> to a
    /// message that should follow the file's name.
    /// </summary>
    public static string? Decode(byte[] buffer, int length, out string error)
    {
        var bytes = buffer.AsSpan(0, length);
        if (Utf8.IsValid(bytes) && !bytes.StartsWith(StrictUtf8.Preamble) && !bytes.Contains((byte)0))
        {
            error = "";
            return StrictUtf8.GetString(bytes);
        }

        using var reader = new StreamReader(new MemoryStream(buffer, 0, length, writable: false), StrictUtf8);
        try
        {
            var text = reader.ReadToEnd();
            // UTF-16 without a byte order mark is often valid UTF-8, but full of null characters. After a UTF-16 or UTF-32 mark, the reader
            // replaces invalid bytes with U+FFFD instead of throwing.
            error = reader.CurrentEncoding is UTF8Encoding
                ? text.Contains('\0', StringComparison.Ordinal) ? DescribeNonUtf8(bytes) : ""
                : text.AsSpan().ContainsAny('\0', '\uFFFD') ? $"is not valid {reader.CurrentEncoding.WebName}: save it as UTF-8" : "";
            return error.Length == 0 ? text : null;
        }
        catch (DecoderFallbackException)
        {
            error = DescribeNonUtf8(bytes);
            return null;
        }
    }

    private static string DescribeNonUtf8(ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith(StrictUtf8.Preamble)) bytes = bytes[StrictUtf8.Preamble.Length..];
        var zero = bytes.IndexOf((byte)0);
        var (line, column) = Utf8Position.PlaceOf(bytes, zero >= 0 ? zero : Utf8Position.FirstInvalid(bytes));
        return zero >= 0
            ? $"has a zero byte at line {line}, column {column}, as UTF-16 without a byte order mark does: save it as UTF-8"
            : $"is not UTF-8 at line {line}, column {column}: save it as UTF-8";
    }
}
