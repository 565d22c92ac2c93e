using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>
/// Wraps the HTTP response body of a Model Context Protocol (MCP) server, and throws as soon as one message exceeds the size limit. The MCP
/// SDK would otherwise buffer a message of any size.
/// </summary>
/// <param name="inner">The response body.</param>
/// <param name="hasEvents">
/// True if the body consists of server-sent events. Each event is then a separate message, and ends with an empty line.
/// </param>
internal sealed class McpBodyStream(Stream inner, bool hasEvents) : FilteringStream(inner)
{
    private int _messageBytes;
    private byte _previousByte;

    protected override int OnRead(Span<byte> bytes)
    {
        foreach (var value in bytes)
        {
            var endsEmptyLine = (_previousByte, value) is ((byte)'\n', (byte)'\n' or (byte)'\r') or ((byte)'\r', (byte)'\r');
            _messageBytes = hasEvents && endsEmptyLine ? 0 : _messageBytes + 1;
            _previousByte = value;
            if (_messageBytes > McpTooLargeException.BytesMax) throw new McpTooLargeException();
        }

        return bytes.Length;
    }
}
