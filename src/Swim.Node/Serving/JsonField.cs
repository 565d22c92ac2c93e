using Grpc.Core;
using Swim.Core.Workflows;
using Swim.Node.Calls;

namespace Swim.Node.Serving;

/// <summary>Reads the user data in a field of a request.</summary>
internal static class JsonField
{
    /// <summary>Validates the field's text, in which an empty string means no data. Throws an API error that names the field.</summary>
    public static UserJson Read(string text, string field)
    {
        if (text.Length == 0) return default;
        if (UserJson.TryRead(text, out var json, out var error)) return json;
        var status = error.Code == DocumentErrorCode.ResourceExhausted ? StatusCode.ResourceExhausted : StatusCode.InvalidArgument;
        throw ApiErrors.Of(status, error.Code, $"{error with { Message = $"{field}: {error.Message}" }}");
    }

    /// <summary>Works like <see cref="Read"/>, but an empty string means JSON null.</summary>
    public static UserJson ReadValue(string text, string field) => Read(text.Length == 0 ? "null" : text, field);
}
