using System.Text;
using Swim.Node.Transport;

namespace Swim.Node.Mcp;

/// <summary>
/// Messages on standard input or output, one a line. The SDK would collect a line of any length. A longer one is cut, so the SDK
/// drops it as malformed, and the lines after it still arrive.
/// </summary>
/// <param name="inner">The pipe.</param>
/// <param name="onCut">Gets the start and the end of a line that was cut, one of which has the ID of its message.</param>
internal sealed class McpLineStream(Stream inner, Action<string> onCut) : WatchedStream(inner)
{
    private const int EdgeBytes = 128;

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
