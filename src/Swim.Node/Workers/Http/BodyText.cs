using System.Net.Http.Headers;
using System.Text;
using System.Text.Unicode;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Decodes the body of an HTTP response as text, according to its content type and charset, for <c>http:get</c> and <c>http:post</c>.
/// </summary>
internal static class BodyText
{
    /// <summary>Returns true if the headers say that the body is UTF-8 text.</summary>
    public static bool IsUtf8(HttpContentHeaders headers) =>
        IsText(headers) && CharsetOf(headers).ToUpperInvariant() is "" or "UTF-8" or "UTF8" or "US-ASCII";

    /// <summary>
    /// Decodes a text body in its declared charset, or a body without a content type as UTF-8. Returns null if the body isn't valid text.
    /// </summary>
    public static string? Decode(HttpContentHeaders headers, byte[] body)
    {
        if (headers.ContentType is null)
            return !IsCompressed(headers) && Utf8.IsValid(body) && !body.Contains((byte)0) ? Encoding.UTF8.GetString(body) : null;
        if (!IsText(headers)) return null;
        try
        {
            return EncodingOf(CharsetOf(headers), body).GetString(body).TrimStart('\uFEFF');
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            // The charset is unknown, or the bytes aren't valid in it.
            return null;
        }
    }

    // The provider is used directly, because registering it would affect the application that hosts this node.
    private static Encoding EncodingOf(string charset, byte[] body)
    {
        var (encoder, decoder) = (EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        if (charset.Equals("UTF-16", StringComparison.OrdinalIgnoreCase) && body is [0xFE, 0xFF, ..]) charset = "UTF-16BE";
        return CodePagesEncodingProvider.Instance.GetEncoding(charset, encoder, decoder) ?? Encoding.GetEncoding(charset, encoder, decoder);
    }

    private static string CharsetOf(HttpContentHeaders headers) => headers.ContentType?.CharSet?.Trim('"') ?? "";

    // A compressed body is never decompressed, so it isn't text, whatever its content type says.
    private static bool IsCompressed(HttpContentHeaders headers) => headers.NonValidated.TryGetValues("Content-Encoding", out var codings)
        && !codings.ToString().Equals("identity", StringComparison.OrdinalIgnoreCase);

    private static bool IsText(HttpContentHeaders headers)
    {
        if (IsCompressed(headers) || headers.ContentType?.MediaType is not { } media) return false;
        var subtype = media[(media.LastIndexOfAny(['/', '+']) + 1)..].ToUpperInvariant();
        return media.StartsWith("text/", StringComparison.OrdinalIgnoreCase)
            || subtype is "JSON" or "XML" or "YAML" or "JAVASCRIPT" or "X-NDJSON" or "X-WWW-FORM-URLENCODED";
    }
}
