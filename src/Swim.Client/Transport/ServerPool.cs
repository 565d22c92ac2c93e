using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Swim.Client.Security;

namespace Swim.Client;

/// <summary>One channel for each server, opened at first use, and which server to ask first. May be used from many threads.</summary>
internal sealed class ServerPool(IReadOnlyList<ServerAddress> servers, Credential? credential, ILoggerFactory loggers) : IDisposable
{
    // Kestrel is reported to lose, rarely, the response that follows one which filled its HTTP/2 stream window
    // (https://github.com/dotnet/aspnetcore/issues/53736). Unary responses are paged to stay below this size.
    public const int StreamWindowBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private readonly Lock _lock = new();
    private readonly Channel?[] _channels = new Channel?[servers.Count];
    private readonly CancellationTokenSource _closed = new();
    private int _current;
    private bool _isDisposed;

    /// <inheritdoc cref="SwimClientOptions.OnClearText"/>
    public Action<ServerAddress>? OnClearText { get; init; }

    /// <summary>Calls a server in this process; gives null for any other.</summary>
    public Func<ServerAddress, CancellationToken, CallInvoker?>? InProcess { get; init; }

    /// <summary>How many servers there are.</summary>
    public int Count => _channels.Length;

    /// <summary>The server to ask first.</summary>
    public int Current => Volatile.Read(ref _current);

    /// <summary>Where that server is.</summary>
    public ServerAddress AddressOf(int server) => servers[server];

    /// <summary>All of them, as they are named to people.</summary>
    public string Names => string.Join(", ", servers);

    /// <summary>Makes calls to that server.</summary>
    /// <exception cref="ObjectDisposedException">The client is disposed.</exception>
    public CallInvoker InvokerOf(int server) => InvokerOf(server, out _);

    /// <inheritdoc cref="InvokerOf(int)"/>
    public CallInvoker InvokerOf(int server, out bool isInProcess)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(SwimClient));
            var local = InProcess?.Invoke(servers[server], _closed.Token);
            isInProcess = local is not null;
            return local ?? (_channels[server] ??= Open(servers[server])).Invoker;
        }
    }

    /// <summary>True if that server is a node in this process.</summary>
    public bool IsInProcess(int server)
    {
        lock (_lock) return !_isDisposed && InProcess?.Invoke(servers[server], _closed.Token) is not null;
    }

    /// <summary>That server answered: it is asked first from now on.</summary>
    public void Prefer(int server) => Volatile.Write(ref _current, server);

    /// <summary>That server failed: the next one is asked first, unless another is already.</summary>
    public void Leave(int server) => Interlocked.CompareExchange(ref _current, (server + 1) % Count, server);

    /// <summary>A call that was under way when the client was disposed failed for that reason alone.</summary>
    public void ThrowIfDisposed()
    {
        lock (_lock) ObjectDisposedException.ThrowIf(_isDisposed, typeof(SwimClient));
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_isDisposed) return;
            _isDisposed = true;
        }

        // Not in the lock: it ends the calls under way, and what they do then is not ours.
        foreach (var channel in _channels) channel?.Grpc.Dispose();
        _closed.Cancel();
        _closed.Dispose();
    }

    private Channel Open(ServerAddress server)
    {
        var channel = GrpcChannel.ForAddress(server.Uri, new GrpcChannelOptions
        {
            HttpHandler = OnClearText is { } tell ? new TlsOrClearHandler(NewHandler(), NewHandler(), () => tell(server)) : NewHandler(),
            DisposeHttpClient = true,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(200),
            MaxReconnectBackoff = TimeSpan.FromSeconds(1),
            MaxReceiveMessageSize = 64 * 1024 * 1024,
            LoggerFactory = new DebugLevelLoggers(loggers),
        });
        return new Channel(channel, credential is null ? channel.CreateCallInvoker() : channel.Intercept(credential.AddTo));
    }

    private SocketsHttpHandler NewHandler() => new()
    {
        ConnectTimeout = credential is null ? ConnectTimeout : TlsDial.Patience,
        ConnectCallback = (context, cancel) => credential is null
            ? EachAddress.ConnectAsync(context.DnsEndPoint, ConnectTimeout, cancel)
            : TlsDial.For(credential.Token).ConnectAsync(context.DnsEndPoint, cancel),
        // http_proxy is for web pages; no such proxy passes HTTP/2 in clear text on.
        UseProxy = false,
        // A server allows a hundred calls on one connection; more of them would queue behind the long ones.
        EnableMultipleHttp2Connections = true,
        InitialHttp2StreamWindowSize = StreamWindowBytes,
        KeepAlivePingDelay = TimeSpan.FromSeconds(10),
        KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
    };

    private sealed record Channel(GrpcChannel Grpc, CallInvoker Invoker);
}
