using System.Net;

namespace Swim.Node.Mcp;

/// <summary>
/// Thrown when a Model Context Protocol (MCP) server rejects an HTTP request, with details that the SDK's own exceptions don't preserve. No
/// tool has run for the request.
/// </summary>
internal sealed class McpRefusal(HttpStatusCode status, string message) : HttpRequestException(message, null, status)
{
    /// <summary>The delay that the server requested, or zero if it requested none.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>True if the server may no longer know the request's session, such as after a restart.</summary>
    public bool MayBeUnknownSession { get; init; }
}
