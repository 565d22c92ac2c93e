using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Core.Scheduling;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Transport;
using Swim.Node.Workers;

namespace Swim.Node.Mcp;

/// <summary>
/// One connection to a Model Context Protocol (MCP) server. It owns the child process or the HTTP client behind the connection.
/// </summary>
internal sealed class McpConnection(McpServerSettings server, PoolLog log) : IAsyncDisposable
{
    // Some tools reveal their environment to the caller, so a server inherits only these variables unless its configuration names others.
    private static readonly HashSet<string> InheritedVariables =
        new(["PATH", .. ProgramSearch.UserVariables, "LANG", "TZ", "TMPDIR", "DOTNET_ROOT"], ProgramSearch.VariableNameComparer);

    // The timeout is long, because npx and uvx download the server before they start it.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private ChildProcess? _child;
    private McpHttpHandler? _handler;
    private HttpClient? _http;
    private McpRenewingClient? _link;

    /// <summary>Raised with the start and the end of a message from the server's process that was too large to read.</summary>
    public event Action<string>? MessageTruncated;

    /// <summary>The remaining part of the delay that the server requested with Retry-After, or zero.</summary>
    public TimeSpan RetryAfter => _handler?.RetryAfterRemaining ?? TimeSpan.Zero;

    /// <summary>
    /// Starts the server's process or connects to its URL. For <paramref name="skipsDiscovery"/>, see <see cref="NoDiscoveryTransport"/>.
    /// </summary>
    public async Task<McpRenewingClient> OpenAsync(bool skipsDiscovery, CancellationToken cancel)
    {
        var transport = server.Program is { } program ? StartProcess(program, skipsDiscovery) : CreateHttpTransport(server.Url!);
        _link = new McpRenewingClient(await ConnectAsync().ConfigureAwait(false), ConnectAsync);
        return _link;

        Task<McpClient> ConnectAsync()
        {
            var clientInfo = new Implementation { Name = "swim", Version = typeof(McpConnection).Assembly.GetName().Version!.ToString(3) };
            var options = new McpClientOptions { ClientInfo = clientInfo, InitializationTimeout = StartTimeout };
            return McpClient.CreateAsync(transport, options, cancellationToken: cancel);
        }
    }

    /// <summary>
    /// Describes why the connection failed. If the process has exited, its exit status is more informative than the broken pipe.
    /// </summary>
    public async Task<string> ExplainAsync(Exception exception) =>
        _child is not null && await _child.ExitsWithinAsync(CloseTimeout).ConfigureAwait(false)
            ? await _child.Exited.ConfigureAwait(false)
            : CauseText.Of(exception);

    public async ValueTask DisposeAsync()
    {
        if (_child is not null) await StopAsync(_child).ConfigureAwait(false);
        if (_link is not null) await _link.DisposeAsync().ConfigureAwait(false);
        _http?.Dispose();
    }

    // The protocol prescribes this order: close the input, then terminate the process, and finally kill it.
    private static async Task StopAsync(ChildProcess child)
    {
        await child.Input.DisposeAsync().ConfigureAwait(false);
        if (!await child.ExitsWithinAsync(CloseTimeout).ConfigureAwait(false)) child.Terminate();
        await child.ExitsWithinAsync(CloseTimeout).ConfigureAwait(false);
        await child.DisposeAsync().ConfigureAwait(false);
    }

    private IClientTransport StartProcess(ProgramSettings program, bool skipsDiscovery)
    {
        _child = new ChildProcess(program, InheritedVariables.Contains, line => log.Printed(server.Pool, line), keepsOutput: true);
        var transport = new StreamClientTransport(
            _child.Input, new McpLineStream(_child.Output, startAndEnd => MessageTruncated?.Invoke(startAndEnd)));
        return skipsDiscovery ? new NoDiscoveryTransport(transport) : transport;
    }

    private HttpClientTransport CreateHttpTransport(Uri url)
    {
        // A redirect would send the configured headers to another host. The client has no timeout, because each task has its own.
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback, ConnectTimeout = ConnectTimeout };
        _handler = new McpHttpHandler(handler);
        _http = new HttpClient(_handler) { Timeout = Timeout.InfiniteTimeSpan };
        var options =
            new HttpClientTransportOptions { Endpoint = url, Name = server.Name, AdditionalHeaders = server.Headers.ToDictionary() };
        return new HttpClientTransport(options, _http);
    }
}
