using System.Text.Json.Nodes;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>
/// Sends requests to a Model Context Protocol (MCP) server, and opens a new session if the server no longer knows the current session.
/// Calls that are still running in the old session continue.
/// </summary>
/// <param name="first">The client of the first session.</param>
/// <param name="connect">Opens a new session.</param>
internal sealed class McpRenewingClient(McpClient first, Func<Task<McpClient>> connect) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Action<McpClient>> _sessionInitializers = [];
    private McpSession _session = new(first);
    private Task? _renewal;
    private bool _isDisposed;

    /// <summary>The client of the current session.</summary>
    public McpClient Client => Volatile.Read(ref _session).Client;

    /// <summary>Runs <paramref name="initialize"/> for the current session, and for each later session before its first request.</summary>
    public void ForEachSession(Action<McpClient> initialize)
    {
        lock (_lock)
        {
            _sessionInitializers.Add(initialize);
            initialize(_session.Client);
        }
    }

    /// <summary>Completes when the server closes the current session. A session that was replaced doesn't count.</summary>
    public async Task ClosedAsync()
    {
        for (McpClient? watched = null; watched != Client;)
        {
            watched = Client;
            await ((Task)watched.Completion).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Sends a request and returns its result. If the session has expired, creates the request again and retries once in a new session.
    /// </summary>
    public async Task<JsonNode?> SendAsync(Func<JsonRpcRequest> request, CancellationToken cancel)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            var session = AcquireSession();
            try
            {
                return await session.SendAsync(request(), cancel).ConfigureAwait(false);
            }
            catch (McpRefusal rejection) when (rejection.MayBeUnknownSession && isFirst)
            {
                await RenewOnceAsync(session).WaitAsync(cancel).ConfigureAwait(false);
            }
            finally
            {
                _ = session.ReleaseAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock) _isDisposed = true;
        await _session.ReleaseAsync().ConfigureAwait(false);
    }

    private McpSession AcquireSession()
    {
        lock (_lock) return _isDisposed ? throw new IOException("The connection has ended.") : _session.Acquire();
    }

    // All requests that were rejected in one session wait for the same new session.
    private Task RenewOnceAsync(McpSession expired)
    {
        lock (_lock)
        {
            if (_session != expired) return Task.CompletedTask;
            return _renewal is { IsCompleted: false } ? _renewal : _renewal = Task.Run(RenewAsync);
        }
    }

    private async Task RenewAsync()
    {
        var session = new McpSession(await connect().ConfigureAwait(false));
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _sessionInitializers.ForEach(initialize => initialize(session.Client));
                (_session, session, _renewal) = (session, _session, null);
            }
        }

        // Releases the old session after the swap, or the new session if this object was disposed in the meantime.
        _ = session.ReleaseAsync();
    }
}
