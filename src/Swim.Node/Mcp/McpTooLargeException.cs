namespace Swim.Node.Mcp;

/// <summary>A server has sent more than is read. Not an <see cref="IOException"/>: the connection is as good as before.</summary>
internal sealed class McpTooLargeException() : Exception($"The server's answer has more than {BytesMax} bytes. Ask for less.")
{
    /// <summary>Bytes of one message, and of all pages of a list. Room for the largest output, twice and with JSON's escapes.</summary>
    public const int BytesMax = 32 << 20;
}
