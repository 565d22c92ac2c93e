using Swim.Node.Transport;

namespace Swim.Node.Workers.Http;

/// <summary>
/// The connection of one request. Where a server closes it without an answer, .NET sends a request that has no body up to three more
/// times, though the server may have acted on each. It does not do so after an exception, so that end becomes one.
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
