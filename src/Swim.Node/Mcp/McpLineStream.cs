using System.Text;
using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>
/// Limits the size of Model Context Protocol (MCP) messages on a pipe, where each line is one message. The MCP SDK would otherwise buffer a
/// line of any length. A line that is too long is truncated, so the SDK drops it as malformed, and later lines still arrive.
/// </summary>
/// <param name="inner">The pipe.</param>
/// <param name="onTruncated">Receives the start and the end of a truncated line, one of which contains the message's ID.</param>
internal sealed class McpLineStream(Stream inner, Action<string> onTruncated) : FilteringStream(inner)
{
    private const int EdgeBytes = 128;

    // The first bytes of the current line, and a ring buffer with its last bytes.
    private readonly byte[] _start = new byte[EdgeBytes], _end = new byte[EdgeBytes];
    private long _lineLength;

    protected override int OnRead(Span<byte> bytes)
    {
        var kept = 0;
        foreach (var value in bytes)
        {
            if (value is (byte)'\n' or (byte)'\r') EndLine();
            else Record(value);
            if (_lineLength <= McpTooLargeException.BytesMax) bytes[kept++] = value;
        }

        return kept;
    }

    private void Record(byte value)
    {
        if (_lineLength < EdgeBytes) _start[_lineLength] = value;
        _end[_lineLength++ % EdgeBytes] = value;
    }

    private void EndLine()
    {
        var oldest = (int)(_lineLength % EdgeBytes);
        if (_lineLength > McpTooLargeException.BytesMax)
            onTruncated(Encoding.UTF8.GetString([.. _start, .. _end[oldest..], .. _end[..oldest]]));
        _lineLength = 0;
    }
}
