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
internal sealed class McpBodyStream(Stream inner, bool hasEvents) : WatchedStream(inner)
{
    private int _bytes;
    private byte _last;

    protected override int OnRead(Span<byte> bytes)
    {
        foreach (var value in bytes)
        {
            var endsEmptyLine = (_last, value) is ((byte)'\n', (byte)'\n' or (byte)'\r') or ((byte)'\r', (byte)'\r');
            _bytes = hasEvents && endsEmptyLine ? 0 : _bytes + 1;
            _last = value;
            if (_bytes > McpTooLargeException.BytesMax) throw new McpTooLargeException();
        }

        return bytes.Length;
    }
}
