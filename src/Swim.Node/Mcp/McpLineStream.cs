using System.Text;
using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>
/// Limits the size of Model Context Protocol (MCP) messages on a pipe, where each line is one message. The MCP SDK would otherwise buffer a
/// line of any length. A line that is too long is truncated, so the SDK drops it as malformed, and later lines still arrive.
/// </summary>
/// <param name="inner">The pipe.</param>
/// <param name="onCut">Receives the start and the end of a truncated line, one of which contains the message's ID.</param>
internal sealed class McpLineStream(Stream inner, Action<string> onCut) : WatchedStream(inner)
{
    private const int EdgeBytes = 128;

    // The first bytes of the current line, and a ring buffer with its last bytes.
    private readonly byte[] _start = new byte[EdgeBytes], _end = new byte[EdgeBytes];
    private long _length;

    protected override int OnRead(Span<byte> bytes)
    {
        var kept = 0;
        foreach (var value in bytes)
        {
            if (value is (byte)'\n' or (byte)'\r') EndLine();
            else Note(value);
            if (_length <= McpTooLargeException.BytesMax) bytes[kept++] = value;
        }

        return kept;
    }

    private void Note(byte value)
    {
        if (_length < EdgeBytes) _start[_length] = value;
        _end[_length++ % EdgeBytes] = value;
    }

    private void EndLine()
    {
        var oldest = (int)(_length % EdgeBytes);
        if (_length > McpTooLargeException.BytesMax) onCut(Encoding.UTF8.GetString([.. _start, .. _end[oldest..], .. _end[..oldest]]));
        _length = 0;
    }
}
