using System.Net;

namespace Swim.Node.Mcp;

/// <summary>An HTTP server has refused a request, and said more than the SDK's own exceptions keep. No tool has run for it.</summary>
internal sealed class McpRefusal(HttpStatusCode status, string message) : HttpRequestException(message, null, status)
{
    /// <summary>The pause that the server asks for; zero if it names none.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>True where the server may have forgotten the session that the request named, as after a restart.</summary>
    public bool DoubtsSession { get; init; }
}
