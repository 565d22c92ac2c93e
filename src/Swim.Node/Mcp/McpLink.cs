using System.Text.Json.Nodes;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;

namespace Swim.Node.Mcp;

/// <summary>
/// Sends requests to a server, in a new session where the server has forgotten the old one. Calls that run in the old one go on.
/// </summary>
/// <param name="first">The first session.</param>
/// <param name="connect">Opens another.</param>
internal sealed class McpLink(McpClient first, Func<Task<McpClient>> connect) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Action<McpClient>> _preparations = [];
    private McpSession _session = new(first);
    private Task? _renewal;
    private bool _isDisposed;

    /// <summary>That of the present session.</summary>
    public McpClient Client => Volatile.Read(ref _session).Client;

    /// <summary>Runs <paramref name="prepare"/> for the present session, and for each later one before its first request.</summary>
    public void ForEachSession(Action<McpClient> prepare)
    {
        lock (_lock)
        {
            _preparations.Add(prepare);
            prepare(_session.Client);
        }
    }

    /// <summary>Ends when the server has closed the present session.</summary>
    public async Task ClosedAsync()
    {
        for (McpClient? watched = null; watched != Client;)
        {
            watched = Client;
            await ((Task)watched.Completion).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The result of a request, which is made anew for each time that it is sent.</summary>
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

    // All requests that were refused in one session wait for the same new one.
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

        _ = spare.LeaveAsync();
    }
}
