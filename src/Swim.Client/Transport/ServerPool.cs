using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Swim.Client.Enqueueing;
using Swim.Client.Security;

namespace Swim.Client;

/// <summary>
/// Holds a gRPC channel for each of a client's servers, opened at first use, and tracks which server to call first. Servers are identified
/// by their index in the list. This class is thread-safe.
/// </summary>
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

    /// <summary>Gets a function that returns the invoker for a server in this process, or null for any other server.</summary>
    public Func<ServerAddress, CancellationToken, CallInvoker?>? InProcess { get; init; }

    /// <summary>Gets or sets whether nodes are asked to mask sensitive values. Set it before the first call.</summary>
    public bool AsksForMasking { get; set; }

    public int Count => _channels.Length;

    /// <summary>Gets the index of the server to call first.</summary>
    public int Current => Volatile.Read(ref _current);

    public ServerAddress AddressOf(int server) => servers[server];

    /// <summary>Gets the addresses of all servers, for error messages.</summary>
    public string Names => string.Join(", ", servers);

    /// <summary>Returns the invoker for a server, and opens its channel if necessary.</summary>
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

    /// <summary>Returns true if the server is a node in this process.</summary>
    public bool IsInProcess(int server)
    {
        lock (_lock) return !_isDisposed && InProcess?.Invoke(servers[server], _closed.Token) is not null;
    }

    /// <summary>Records that a server has responded, so that it is called first from now on.</summary>
    public void Prefer(int server) => Volatile.Write(ref _current, server);

    /// <summary>Moves on to the next server after a failure, unless another call has already moved on.</summary>
    public void MoveOnFrom(int server) => Interlocked.CompareExchange(ref _current, (server + 1) % Count, server);

    /// <summary>Throws if the client is disposed, which is then the real reason why a call in progress has failed.</summary>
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

        // This is outside the lock, because it ends the calls in progress, and their continuations can run arbitrary code.
        foreach (var channel in _channels) channel?.Grpc.Dispose();
        _closed.Cancel();
        _closed.Dispose();
    }

    private Channel Open(ServerAddress server)
    {
        var channel = GrpcChannel.ForAddress(server.Uri, new GrpcChannelOptions
        {
            HttpHandler = NewHandler(),
            DisposeHttpClient = true,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(200),
            MaxReconnectBackoff = TimeSpan.FromSeconds(1),
            MaxReceiveMessageSize = 64 * 1024 * 1024,
            LoggerFactory = new DebugLevelLoggerFactory(loggers),
        });
        var invoker = credential is null ? channel.CreateCallInvoker() : channel.Intercept(credential.AddTo);
        return new Channel(channel, AsksForMasking ? invoker.Intercept(SensitiveHeader.AskForMasking) : invoker);
    }

    private SocketsHttpHandler NewHandler() => new()
    {
        ConnectTimeout = credential is null ? ConnectTimeout : TlsConnector.Timeout,
        ConnectCallback = (context, cancel) => credential is null
            ? MultiAddressConnector.ConnectAsync(context.DnsEndPoint, ConnectTimeout, cancel)
            : TlsConnector.For(credential.Token).ConnectAsync(context.DnsEndPoint, cancel),
        // Ignore `http_proxy`, because web proxies don't forward HTTP/2 in clear text.
        UseProxy = false,
        // A server allows 100 concurrent calls on one connection. Further calls would queue behind long-running ones.
        EnableMultipleHttp2Connections = true,
        InitialHttp2StreamWindowSize = StreamWindowBytes,
        KeepAlivePingDelay = TimeSpan.FromSeconds(10),
        KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
    };

    private sealed record Channel(GrpcChannel Grpc, CallInvoker Invoker);
}
