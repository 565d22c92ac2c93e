using System.Net;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Pools.Elastic;
using Swim.Core.Pools.Files;
using Swim.Node.Observability;
using Swim.Node.Serving;

namespace Swim.Node.Mcp;

/// <summary>Keeps one MCP server connected, and serves its tools as the pool <c>mcp/NAME</c>.</summary>
internal sealed class McpPool(McpServerSettings server, NodeParts parts, PoolLog log, PoolMetrics metrics)
{
    private static readonly TimeSpan DrainPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(10);

    // One for the present list of tools. The others finish calls that began under an earlier list.
    private readonly List<McpWorker> _workers = [];
    private V1.WorkerPool? _offered;
    private bool _isWithdrawn;
    private List<(string Tool, string Problem)> _told = [];

    /// <summary>Until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        metrics.AddServer(server.Name);
        var pause = new RestartPause();
        for (var skipsDiscovery = false; ; skipsDiscovery ^= _offered is null)
        {
            _offered = null;
            var connection = new McpConnection(server, log);
            await using (connection.ConfigureAwait(false)) await UseAsync(connection, skipsDiscovery, stopping).ConfigureAwait(false);
            await Task.Delay(pause.Next(hadConnected: _offered is not null), stopping).ConfigureAwait(false);
            await Task.Delay(connection.Pause, stopping).ConfigureAwait(false);
        }
    }

    private static AttemptOutcomeKind KindOf(V1.WorkerMessage end) =>
        end.HasOutputJson ? AttemptOutcomeKind.Succeeded : end.Stopped ? AttemptOutcomeKind.Stopped : AttemptOutcomeKind.Failed;

    private async Task UseAsync(McpConnection connection, bool skipsDiscovery, CancellationToken stopping)
    {
        try
        {
            var link = await connection.OpenAsync(skipsDiscovery, stopping).ConfigureAwait(false);
            await ServeAsync(connection, link, stopping).ConfigureAwait(false);
        }
        catch (Exception fault) when (!stopping.IsCancellationRequested)
        {
            // Whatever a server does ends its connection, never the node.
            log.Unavailable(server.Name, AttemptOutbox.Cut(await connection.ExplainAsync(fault).ConfigureAwait(false)));
        }
    }

    // Ends by throwing why.
    private async Task ServeAsync(McpConnection connection, McpLink link, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var reader = new McpToolReader(server, link);
        var calls = new McpCalls(link, reader);
        connection.Cut += calls.OnCut;
        var tools = new McpToolList(link, reader, calls, () => connection.Pause);
        var following = tools.FollowAsync(list => OfferAsync(list, CallAsync), OnListRefused, over.Token);
        var first = await Task.WhenAny(following, calls.Broken, link.ClosedAsync()).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stopping.IsCancellationRequested) await DrainAsync().ConfigureAwait(false);
        await RemoveAsync(static _ => true).ConfigureAwait(false);
        metrics.Tools(server.Name, 0);
        await first.ConfigureAwait(false);
        throw first == calls.Broken ? await calls.Broken.ConfigureAwait(false) : new IOException("It has closed the connection.");

        async Task<V1.WorkerMessage> CallAsync(V1.Assignment task, string node, AttemptOutbox outbox, CancellationToken stop)
        {
            var end = await calls.RunAsync(task, outbox, stop).ConfigureAwait(false);
            metrics.Called(server.Name, KindOf(end));
            // The server may hang, or have lost the tool.
            if (!end.HasOutputJson && end.Failure?.Code != McpResult.ToolError) tools.AskSoon();
            return end;
        }
    }

    // Behind a proxy, a status is all that is seen of a server that is down: new tasks wait then, in place of failing one by one.
    private void OnListRefused(Exception refusal)
    {
        log.ListRefused(server.Name, AttemptOutbox.Cut(refusal.Message));
        if (refusal is not HttpRequestException { StatusCode: not HttpStatusCode.TooManyRequests }) return;
        _workers.ForEach(static worker => worker.State.Drain());
        _isWithdrawn = true;
        metrics.Tools(server.Name, 0);
    }

    private async Task OfferAsync(McpTools tools, RunAttempt run)
    {
        var offer = new McpOffer(server, tools.Usable);
        await RemoveAsync(static worker => worker.State is { IsDraining: true, IsDrained: true }).ConfigureAwait(false);
        var problems = tools.Problems.Concat(offer.Problems).ToList();
        foreach (var (tool, problem) in problems.Except(_told)) log.ToolLimited(server.Name, tool, problem);
        _told = problems;
        if (offer.Pool.Equals(_offered) && !_isWithdrawn) return;
        (_offered, _isWithdrawn) = (offer.Pool, false);
        _workers.ForEach(static worker => worker.State.Drain());
        metrics.Tools(server.Name, offer.Pool.Tasks.Count);
        log.Offers(server.Name, offer.Pool.Tasks.Count);
        if (offer.Pool.Tasks.Count > 0) _workers.Add(new McpWorker(parts, offer.Pool, run, why => log.Unavailable(server.Name, why)));
    }

    private async Task RemoveAsync(Predicate<McpWorker> isDue)
    {
        foreach (var worker in _workers.FindAll(isDue))
        {
            _workers.Remove(worker);
            await worker.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task DrainAsync()
    {
        _workers.ForEach(static worker => worker.State.Drain());
        await UntilDrainedAsync(Task.Delay(DrainPatience)).ConfigureAwait(false);
        _workers.ForEach(static worker => worker.State.StopAll("the node stops."));
        await UntilDrainedAsync(Task.Delay(StopPatience)).ConfigureAwait(false);
    }

    private async Task UntilDrainedAsync(Task limit)
    {
        while (!limit.IsCompleted && !_workers.TrueForAll(static worker => worker.State.IsDrained))
            await Task.Delay(LookPeriod).ConfigureAwait(false);
    }
}
