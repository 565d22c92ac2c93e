using System.Threading.Channels;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>
/// A Model Context Protocol (MCP) transport that answers <c>server/discover</c> locally with "method not found". Some servers exit unless
/// their first request is <c>initialize</c>. The SDK omits discovery only if it is given a fixed protocol version, and the server's version
/// isn't known.
/// </summary>
internal sealed class NoDiscoveryTransport(IClientTransport inner) : IClientTransport
{
    public string Name => inner.Name;

    public async Task<ITransport> ConnectAsync(CancellationToken cancellationToken = default) =>
        new FilteringTransport(await inner.ConnectAsync(cancellationToken).ConfigureAwait(false));

    private sealed class FilteringTransport(ITransport inner) : ITransport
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
