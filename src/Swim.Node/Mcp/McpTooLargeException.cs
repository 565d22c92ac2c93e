namespace Swim.Node.Mcp;

/// <summary>
/// Thrown when a message from a Model Context Protocol (MCP) server exceeds the size limit. It isn't an <see cref="IOException"/>, because
/// the connection is still usable.
/// </summary>
internal sealed class McpTooLargeException() : Exception($"The server's answer has more than {BytesMax} bytes. Ask for less.")
{
    /// <summary>
    /// The limit for one message, and for all pages of a tool list together. It allows for the largest task output twice over, including
    /// JSON escapes.
    /// </summary>
    public const int BytesMax = 32 << 20;
}
