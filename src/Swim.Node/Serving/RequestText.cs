using System.Text;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>Validates the names and IDs in an API request, and throws an API error if one is invalid.</summary>
internal static class RequestText
{
    private const int NameBytesMax = 255;

    /// <summary>
    /// Returns a request's namespace, after checking that the caller may use it. Every method gets its namespace here, so that none can
    /// omit that check.
    /// </summary>
    public static string NamespaceOf(string text, ServerCallContext context)
    {
        Check("namespace", text);
        var name = OrDefault(text);
        ApiCall.Of(context)?.RequireNamespace(name);
        return name;
    }

    /// <summary>Returns the namespace, or <c>default</c> if it is empty. This method doesn't check permissions.</summary>
    public static string OrDefault(string @namespace) => @namespace.Length == 0 ? "default" : @namespace;

    public static WorkflowId IdOf(string text) => WorkflowId.TryParse(text, out var id)
        ? id
        : throw ApiErrors.Invalid("workflow_id must be the 32 hexadecimal digits that the submission returned.");

    public static void Check(string field, string text)
    {
        if (Encoding.UTF8.GetByteCount(text) > NameBytesMax || ControlCharacters.AreIn(text))
            throw ApiErrors.Invalid($"{field} must have at most {NameBytesMax} bytes and no control characters.");
    }
}
