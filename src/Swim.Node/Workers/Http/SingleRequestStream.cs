using Swim.Node.Transport;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Wraps the connection of one HTTP request to prevent automatic retries. If a server closes the connection without responding, .NET
/// resends a request that has no body up to three more times, although the server may have acted on each. It doesn't retry after an
/// exception, so this stream throws one in that case.
/// </summary>
internal sealed class SingleRequestStream(Stream inner) : WatchedStream(inner)
{
    private bool _hasAnswer;

    protected override int OnRead(Span<byte> bytes)
    {
        _hasAnswer |= !bytes.IsEmpty;
        return _hasAnswer ? bytes.Length : throw new IOException("The server closed the connection without an answer.");
    }
}
