using System.Net;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Node.Observability;
using Swim.Node.Serving;

namespace Swim.Node.Mcp;

/// <summary>
/// Keeps one Model Context Protocol (MCP) server connected, and serves its tools as the worker pool <c>mcp/NAME</c>. It reconnects with a
/// backoff, and replaces its worker whenever the server's tool list changes.
/// </summary>
internal sealed class McpPool(McpServerSettings server, NodeParts parts, PoolLog log, PoolMetrics metrics)
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    // The last worker serves the current tool list. The others are finishing calls that started under an earlier list.
    private readonly List<McpWorker> _workers = [];

    // The pool that was last announced, or null if the current connection hasn't listed its tools yet.
    private V1.WorkerPool? _offered;

    // True while the tools are unavailable because the server rejected the list request.
    private bool _isWithdrawn;
    private List<(string Tool, string Problem)> _loggedProblems = [];

    /// <summary>Serves the pool until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        metrics.AddServer(server.Name);
        var backoff = new RestartPause();

        // If a connection fails before it lists any tools, the next attempt uses the other kind of handshake.
        for (var skipsDiscovery = false; ; skipsDiscovery ^= _offered is null)
        {
            _offered = null;
            var connection = new McpConnection(server, log);
            await using (connection.ConfigureAwait(false)) await ConnectAndServeAsync(connection, skipsDiscovery,
                stopping).ConfigureAwait(false);
            await Task.Delay(backoff.Next(hadConnected: _offered is not null), stopping).ConfigureAwait(false);
            await Task.Delay(connection.RetryAfter, stopping).ConfigureAwait(false);
        }
    }

    private static AttemptOutcomeKind KindOf(V1.WorkerMessage result) =>
        result.HasOutputJson ? AttemptOutcomeKind.Succeeded : result.Stopped ? AttemptOutcomeKind.Stopped : AttemptOutcomeKind.Failed;

    private async Task ConnectAndServeAsync(McpConnection connection, bool skipsDiscovery, CancellationToken stopping)
    {
        try
        {
            var link = await connection.OpenAsync(skipsDiscovery, stopping).ConfigureAwait(false);
            await ServeAsync(connection, link, stopping).ConfigureAwait(false);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            // A misbehaving server must only end its own connection, and never the node.
            log.Unavailable(server.Name, AttemptOutbox.Truncate(await connection.ExplainAsync(exception).ConfigureAwait(false)));
        }
    }

    // Serves the tools until the connection ends, and then throws the reason.
    private async Task ServeAsync(McpConnection connection, McpRenewingClient link, CancellationToken stopping)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var reader = new McpToolReader(server, link);
        var calls = new McpToolCaller(link, reader);
        connection.MessageTruncated += calls.OnMessageTruncated;
        var tools = new McpToolWatcher(link, reader, calls, () => connection.RetryAfter);
        var refreshing = tools.WatchAsync(list => OfferAsync(list, CallAsync), OnListRejected, linked.Token);
        var first = await Task.WhenAny(refreshing, calls.Broken, link.ClosedAsync()).ConfigureAwait(false);
        await linked.CancelAsync().ConfigureAwait(false);
        await refreshing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stopping.IsCancellationRequested) await DrainAsync().ConfigureAwait(false);
        await RemoveAsync(static _ => true).ConfigureAwait(false);
        metrics.Tools(server.Name, 0);
        await first.ConfigureAwait(false);
        throw first == calls.Broken ? await calls.Broken.ConfigureAwait(false) : new IOException("It has closed the connection.");

        async Task<V1.WorkerMessage> CallAsync(V1.Assignment task, string node, AttemptOutbox outbox, CancellationToken stop)
        {
            var result = await calls.RunAsync(task, outbox, stop).ConfigureAwait(false);
            metrics.Called(server.Name, KindOf(result));
            // The server may be hanging, or may no longer have the tool, so its list is refreshed early.
            if (!result.HasOutputJson && result.Failure?.Code != McpResult.ToolError) tools.RequestRefresh();
            return result;
        }
    }

    // Behind a proxy, a server that is down shows only as an HTTP error status. Its tools are then withdrawn, so that new tasks wait
    // instead of failing one by one.
    private void OnListRejected(Exception exception)
    {
        log.ListRefused(server.Name, AttemptOutbox.Truncate(exception.Message));
        if (exception is not HttpRequestException { StatusCode: not HttpStatusCode.TooManyRequests }) return;
        _workers.ForEach(static worker => worker.State.Drain());
        _isWithdrawn = true;
        metrics.Tools(server.Name, 0);
    }

    private async Task OfferAsync(McpTools tools, RunAttempt run)
    {
        var offer = new McpOffer(server, tools.Usable);
        await RemoveAsync(static worker => worker.State is { IsDraining: true, IsDrained: true }).ConfigureAwait(false);
        var problems = tools.Problems.Concat(offer.Problems).ToList();
        foreach (var (tool, problem) in problems.Except(_loggedProblems))
        {
            if (problem == McpOffer.NotValidated) log.ToolNotValidated(server.Name, tool, problem);
            else log.ToolLeftOut(server.Name, tool, problem);
        }

        _loggedProblems = problems;
        if (offer.Pool.Equals(_offered) && !_isWithdrawn) return;
        (_offered, _isWithdrawn) = (offer.Pool, false);
        _workers.ForEach(static worker => worker.State.Drain());
        metrics.Tools(server.Name, offer.Pool.Tasks.Count);
        log.Offers(server.Name, offer.Pool.Tasks.Count);
        if (offer.Pool.Tasks.Count > 0) _workers.Add(new McpWorker(parts, offer.Pool, run, reason => log.Unavailable(server.Name, reason)));
    }

    private async Task RemoveAsync(Predicate<McpWorker> shouldRemove)
    {
        foreach (var worker in _workers.FindAll(shouldRemove))
        {
            _workers.Remove(worker);
            await worker.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task DrainAsync()
    {
        _workers.ForEach(static worker => worker.State.Drain());
        await WaitUntilDrainedAsync(Task.Delay(DrainTimeout)).ConfigureAwait(false);
        _workers.ForEach(static worker => worker.State.StopAll("the node stops."));
        await WaitUntilDrainedAsync(Task.Delay(StopTimeout)).ConfigureAwait(false);
    }

    private async Task WaitUntilDrainedAsync(Task timeout)
    {
        while (!timeout.IsCompleted && !_workers.TrueForAll(static worker => worker.State.IsDrained))
            await Task.Delay(PollInterval).ConfigureAwait(false);
    }
}
