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
internal sealed class McpLink(McpClient first, Func<Task<McpClient>> connect) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Action<McpClient>> _preparations = [];
    private McpSession _session = new(first);
    private Task? _renewal;
    private bool _isDisposed;

    /// <summary>The client of the current session.</summary>
    public McpClient Client => Volatile.Read(ref _session).Client;

    /// <summary>Runs <paramref name="prepare"/> for the current session, and for each later session before its first request.</summary>
    public void ForEachSession(Action<McpClient> prepare)
    {
        lock (_lock)
        {
            _preparations.Add(prepare);
            prepare(_session.Client);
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
    public async Task<JsonNode?> AskAsync(Func<JsonRpcRequest> request, CancellationToken cancel)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            var session = Enter();
            try
            {
                return await session.AskAsync(request(), cancel).ConfigureAwait(false);
            }
            catch (McpRefusal refusal) when (refusal.DoubtsSession && isFirst)
            {
                await RenewOnceAsync(session).WaitAsync(cancel).ConfigureAwait(false);
            }
            finally
            {
                _ = session.LeaveAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock) _isDisposed = true;
        await _session.LeaveAsync().ConfigureAwait(false);
    }

    private McpSession Enter()
    {
        lock (_lock) return _isDisposed ? throw new IOException("The connection has ended.") : _session.Enter();
    }

    // All requests that were rejected in one session wait for the same new session.
    private Task RenewOnceAsync(McpSession refused)
    {
        lock (_lock)
        {
            if (_session != refused) return Task.CompletedTask;
            return _renewal is { IsCompleted: false } ? _renewal : _renewal = Task.Run(RenewAsync);
        }
    }

    private async Task RenewAsync()
    {
        var spare = new McpSession(await connect().ConfigureAwait(false));
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _preparations.ForEach(prepare => prepare(spare.Client));
                (_session, spare, _renewal) = (spare, _session, null);
            }
        }

        // Releases the old session after the swap, or the new session if this object was disposed in the meantime.
        _ = spare.LeaveAsync();
    }
}
