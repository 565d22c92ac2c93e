using System.Threading.Channels;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>
/// Keeps <c>server/discover</c> from a server that exits unless its first request is <c>initialize</c>. The SDK omits that request only
/// for a fixed protocol version, and the server's version is not known.
/// </summary>
internal sealed class NoDiscoveryTransport(IClientTransport inner) : IClientTransport
{
    public string Name => inner.Name;

    public async Task<ITransport> ConnectAsync(CancellationToken cancellationToken = default) =>
        new Connected(await inner.ConnectAsync(cancellationToken).ConfigureAwait(false));

    private sealed class Connected(ITransport inner) : ITransport
    {
        public string? SessionId => inner.SessionId;

        public ChannelReader<JsonRpcMessage> MessageReader => inner.MessageReader;

        public Task SendMessageAsync(JsonRpcMessage message, CancellationToken cancellationToken = default) =>
            message is JsonRpcRequest { Method: RequestMethods.ServerDiscover }
                ? Task.FromException(new McpProtocolException("Discovery is skipped.", McpErrorCode.MethodNotFound))
                : inner.SendMessageAsync(message, cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
