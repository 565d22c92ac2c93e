using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Core.Pools.Files;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Transport;
using Swim.Node.Workers;

namespace Swim.Node.Mcp;

/// <summary>One connection to an MCP server, with the process or the HTTP client behind it.</summary>
internal sealed class McpConnection(McpServerSettings server, PoolLog log) : IAsyncDisposable
{
    // Some tools show their environment to whoever calls them, so a server gets no others unless its entry names them.
    private static readonly HashSet<string> Inherited =
        new(["PATH", .. ProgramSearch.UserVariables, "LANG", "TZ", "TMPDIR", "DOTNET_ROOT"], ProgramSearch.VariableNames);

    // npx and uvx download the server first.
    private static readonly TimeSpan StartPatience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(1);

    private ChildProcess? _child;
    private McpHttpHandler? _handler;
    private HttpClient? _http;
    private McpLink? _link;

    /// <summary>Told the start and the end of a message of a program that was too large to be read.</summary>
    public event Action<string>? Cut;

    /// <summary>What is left of the pause that the server asked for, if it did.</summary>
    public TimeSpan Pause => _handler?.Pause ?? TimeSpan.Zero;

    /// <summary>Starts or reaches the server. For <paramref name="skipsDiscovery"/> see <see cref="NoDiscoveryTransport"/>.</summary>
    public async Task<McpLink> OpenAsync(bool skipsDiscovery, CancellationToken cancel)
    {
        var transport = server.Program is { } program ? Start(program, skipsDiscovery) : Reach(server.Url!);
        _link = new McpLink(await ConnectAsync().ConfigureAwait(false), ConnectAsync);
        return _link;

        Task<McpClient> ConnectAsync()
        {
            var self = new Implementation { Name = "swim", Version = typeof(McpConnection).Assembly.GetName().Version!.ToString(3) };
            var options = new McpClientOptions { ClientInfo = self, InitializationTimeout = StartPatience };
            return McpClient.CreateAsync(transport, options, cancellationToken: cancel);
        }
    }

    /// <summary>Why it failed. The end of a process says more than the broken pipe.</summary>
    public async Task<string> ExplainAsync(Exception fault) =>
        _child is not null && await _child.EndsWithinAsync(ClosePatience).ConfigureAwait(false)
            ? await _child.Ended.ConfigureAwait(false)
            : CauseText.Of(fault);

    public async ValueTask DisposeAsync()
    {
        if (_child is not null) await StopAsync(_child).ConfigureAwait(false);
        if (_link is not null) await _link.DisposeAsync().ConfigureAwait(false);
        _http?.Dispose();
    }

    // In the order that the protocol asks for.
    private static async Task StopAsync(ChildProcess child)
    {
        await child.Input.DisposeAsync().ConfigureAwait(false);
        if (!await child.EndsWithinAsync(ClosePatience).ConfigureAwait(false)) child.Terminate();
        await child.EndsWithinAsync(ClosePatience).ConfigureAwait(false);
        await child.DisposeAsync().ConfigureAwait(false);
    }

    private IClientTransport Start(ProgramSettings program, bool skipsDiscovery)
    {
        _child = new ChildProcess(program, Inherited.Contains, line => log.Printed(server.Pool, line), keepsOutput: true);
        var transport = new StreamClientTransport(_child.Input, new McpLineStream(_child.Output, edges => Cut?.Invoke(edges)));
        return skipsDiscovery ? new NoDiscoveryTransport(transport) : transport;
    }

    private HttpClientTransport Reach(Uri url)
    {
        // A redirect would take the headers to another host. How long a call may take, its task says.
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback, ConnectTimeout = ConnectPatience };
        _handler = new McpHttpHandler(handler);
        _http = new HttpClient(_handler) { Timeout = Timeout.InfiniteTimeSpan };
        var options =
            new HttpClientTransportOptions { Endpoint = url, Name = server.Name, AdditionalHeaders = server.Headers.ToDictionary() };
        return new HttpClientTransport(options, _http);
    }
}
