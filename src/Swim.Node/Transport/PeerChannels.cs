using System.Collections.Concurrent;
using Grpc.Net.Client;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node.Trust;

namespace Swim.Node.Transport;

/// <summary>One gRPC channel for each address of another node; reconnects quickly and notices a dead link by keep-alive pings.</summary>
internal sealed class PeerChannels : IDisposable
{
    private const int MessageBytesMax = 32 << 20;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // Longer than the deadline of any call between nodes.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(6);
    private volatile Generation _current = new();

    /// <summary>Null for clear text. Set before the first call.</summary>
    public NodeTls? Tls { get; set; }

    /// <summary>Cancelled when the channels of this moment are replaced; a stream should then move to a new one.</summary>
    public CancellationToken Replaced => _current.Replaced.Token;

    /// <summary>The channel to <c>host:port</c>.</summary>
    public GrpcChannel To(string address) => _current.Channels.GetOrAdd(address, Open);

    /// <summary>Further calls get new connections, and so show the newest certificate. Those under way may finish.</summary>
    public void Renew()
    {
        var old = Interlocked.Exchange(ref _current, new Generation());
        _ = old.Replaced.CancelAsync();
        _ = Task.Delay(Overlap).ContinueWith(_ => old.Close(), TaskScheduler.Default);
    }

    /// <summary>That channel leads to the wrong node, or to none. The next call opens another, and so resolves the name again.</summary>
    public void Drop(string address, GrpcChannel channel)
    {
        if (_current.Channels.TryRemove(KeyValuePair.Create(address, channel)))
            _ = Task.Delay(Overlap).ContinueWith(_ => channel.Dispose(), TaskScheduler.Default);
    }

    /// <summary>Closes the channels to all other addresses. Calls under way may finish, and a later call opens a new channel.</summary>
    public void Keep(IReadOnlySet<string> addresses)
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
            // http_proxy is for web pages; no such proxy passes HTTP/2 in clear text on.
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = ServerPool.StreamWindowBytes,
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            ConnectTimeout = Tls is null ? ConnectTimeout : TlsDial.Patience,
            ConnectCallback = (context, cancel) => Tls is null
                ? EachAddress.ConnectAsync(context.DnsEndPoint, ConnectTimeout, cancel) : Tls.ConnectAsync(context.DnsEndPoint, cancel),
        },
    });

    private sealed class Generation
    {
        public ConcurrentDictionary<string, GrpcChannel> Channels { get; } = new(StringComparer.Ordinal);

        // Never disposed: it has no timer.
        public CancellationTokenSource Replaced { get; } = new();

        public void Close()
        {
            foreach (var channel in Channels.Values) channel.Dispose();
        }
    }
}
