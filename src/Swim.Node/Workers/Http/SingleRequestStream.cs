using Swim.Node.Transport;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Wraps the connection of one HTTP request to prevent automatic retries. If a server closes the connection without responding, .NET
/// resends a request that has no body up to three more times, although the server may have acted on each. It doesn't retry after an
/// exception, so this stream throws one in that case.
/// </summary>
internal sealed class SingleRequestStream(Stream inner) : FilteringStream(inner)
{
    private bool _hasResponse;

    protected override int OnRead(Span<byte> bytes)
    {
        _hasResponse |= !bytes.IsEmpty;
        return _hasResponse ? bytes.Length : throw new IOException("The server closed the connection without an answer.");
    }
}
