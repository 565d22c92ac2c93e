using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>The body of an answer, which fails once a message in it is too large. The SDK would collect one of any size.</summary>
/// <param name="inner">The body.</param>
/// <param name="hasEvents">True for server-sent events, of which each is a message and ends with an empty line.</param>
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
