using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>
/// Parses the <c>Idempotency-Key</c> header (draft-ietf-httpapi-idempotency-key-header). Its value should be a quoted structured-field
/// string (RFC 9651, section 3.3.3). An unquoted value is accepted as it is, because many clients send it that way.
/// </summary>
internal static class IdempotencyKey
{
    /// <summary>The header's name.</summary>
    public const string Header = "Idempotency-Key";

    /// <summary>Returns the key, or null if the header is absent. Throws INVALID_ARGUMENT if the header is malformed.</summary>
    public static string? Of(IHeaderDictionary headers) => headers[Header] switch
    {
        { Count: 0 } => null,
        [{ Length: > 0 } text] => text[0] == '"' ? Unquote(text) : text,
        _ => throw ApiErrors.Invalid($"{Header} must have exactly one key, which is not empty."),
    };

    private static string Unquote(string text)
    {
        var key = new StringBuilder();
        for (var index = 1; index < text.Length; index++)
        {
            switch (text[index])
            {
                case '"' when index == text.Length - 1 && key.Length > 0: return key.ToString();
                case '"': throw Malformed();
                case '\\' when index + 1 < text.Length && text[index + 1] is '"' or '\\': key.Append(text[++index]); break;
                case '\\': throw Malformed();
                default: key.Append(text[index]); break;
            }
        }

        throw Malformed();
    }

    private static RpcException Malformed() =>
        ApiErrors.Invalid($"{Header} is not a valid quoted string: write \"key\", with \\\" and \\\\ for these characters.");
}
