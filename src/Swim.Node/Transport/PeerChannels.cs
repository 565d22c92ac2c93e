using System.Collections.Concurrent;
using Grpc.Net.Client;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node.Trust;

namespace Swim.Node.Transport;

/// <summary>
/// Caches one gRPC channel for each address of another node. The channels reconnect quickly, and detect a dead connection with keep-alive
/// pings. All of them are replaced when this node's certificate is renewed.
/// </summary>
internal sealed class PeerChannels : IDisposable
{
    private const int MessageBytesMax = 32 << 20;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // A replaced channel stays open this long, which exceeds the deadline of any call between nodes.
    private static readonly TimeSpan CloseDelay = TimeSpan.FromSeconds(6);
    private volatile Generation _current = new();

    /// <summary>The node's TLS configuration, or null for plaintext. Set it before the first call.</summary>
    public NodeTls? Tls { get; set; }

    /// <summary>A token that is cancelled when the current channels are replaced. A stream should then move to a new channel.</summary>
    public CancellationToken Replaced => _current.Replaced.Token;

    /// <summary>Returns the channel to <c>host:port</c>, and opens it if necessary.</summary>
    public GrpcChannel To(string address) => _current.Channels.GetOrAdd(address, Open);

    /// <summary>
    /// Replaces all channels, so that later calls open new connections with the newest certificate. Calls in progress can finish.
    /// </summary>
    public void Renew()
    {
        var old = Interlocked.Exchange(ref _current, new Generation());
        _ = old.Replaced.CancelAsync();
        _ = Task.Delay(CloseDelay).ContinueWith(_ => old.Close(), TaskScheduler.Default);
    }

    /// <summary>
    /// Discards a channel that leads to the wrong node, or to none. The next call opens a new channel, which resolves the host name again.
    /// </summary>
    public void Drop(string address, GrpcChannel channel)
    {
        if (_current.Channels.TryRemove(KeyValuePair.Create(address, channel)))
            _ = Task.Delay(CloseDelay).ContinueWith(_ => channel.Dispose(), TaskScheduler.Default);
    }

    /// <summary>Closes the channels to all other addresses. Calls in progress can finish, and a later call opens a new channel.</summary>
    public void RetainOnly(IReadOnlySet<string> addresses)
    {
        foreach (var (address, channel) in _current.Channels)
        {
            if (!addresses.Contains(address)) Drop(address, channel);
        }
    }

    public void Dispose() => _current.Close();

    private GrpcChannel Open(string address) => GrpcChannel.ForAddress($"http://{address}", new GrpcChannelOptions
    {
        InitialReconnectBackoff = TimeSpan.FromMilliseconds(200),
        MaxReconnectBackoff = TimeSpan.FromSeconds(1),
        MaxReceiveMessageSize = MessageBytesMax,
        MaxSendMessageSize = MessageBytesMax,
        DisposeHttpClient = true,
        HttpHandler = new SocketsHttpHandler
        {
            // The http_proxy variable is meant for web requests. Such a proxy doesn't forward plaintext HTTP/2.
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = ServerPool.StreamWindowBytes,
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            ConnectTimeout = Tls is null ? ConnectTimeout : TlsConnector.Timeout,
            ConnectCallback = (context, cancel) => Tls is null
                ? MultiAddressConnector.ConnectAsync(context.DnsEndPoint, ConnectTimeout, cancel) : Tls.ConnectAsync(
                    context.DnsEndPoint, cancel),
        },
    });

    private sealed class Generation
    {
        public ConcurrentDictionary<string, GrpcChannel> Channels { get; } = new(StringComparer.Ordinal);

        // This source has no timer, so it doesn't need to be disposed.
        public CancellationTokenSource Replaced { get; } = new();

        public void Close()
        {
            foreach (var channel in Channels.Values) channel.Dispose();
        }
    }
}
