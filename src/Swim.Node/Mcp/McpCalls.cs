using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using Swim.Client.Handlers;

namespace Swim.Node.Mcp;

/// <summary>
/// Runs task attempts as tool calls on one connection to a Model Context Protocol (MCP) server. It forwards the server's progress
/// notifications, and reports when a call finds the connection broken.
/// </summary>
internal sealed partial class McpCalls
{
    private readonly ConcurrentDictionary<string, Call> _running = new();
    private readonly TaskCompletionSource<Exception> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly McpLink _link;
    private readonly McpToolReader _tools;
    private long _lastNumber;

    public McpCalls(McpLink link, McpToolReader tools)
    {
        (_link, _tools) = (link, tools);
        link.ForEachSession(client => client.RegisterNotificationHandler(NotificationMethods.ProgressNotification, OnProgress));
    }

    /// <summary>Completes with the exception when a call finds that the connection is lost.</summary>
    public Task<Exception> Broken => _broken.Task;

    /// <summary>Returns a task that completes when the currently running calls have finished.</summary>
    public Task EndedAsync() => Task.WhenAll(_running.Values.Select(static call => call.Ended.Task));

    /// <summary>
    /// Fails the call for which the response was too large to read, if <paramref name="edges"/> of the message contains its request ID.
    /// </summary>
    public void OnCut(string edges)
    {
        if (_running.TryGetValue(CallId().Match(edges).Groups[1].Value, out var call)) _ = call.TooLarge.CancelAsync();
    }

    /// <summary>Runs an attempt, and returns the message that reports its result. Failures are returned instead of thrown.</summary>
    public async Task<V1.WorkerMessage> RunAsync(V1.Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var id = $"call-{Interlocked.Increment(ref _lastNumber)}";
        var call = _running[id] = new Call(outbox);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop, call.TooLarge.Token);
        try
        {
            return McpResult.Of(await CallAsync(id, task, over.Token).ConfigureAwait(false));
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // The SDK can throw any exception of its transports and its serializer.
            return await EndOfAsync(call.TooLarge.IsCancellationRequested ? new McpTooLargeException() : fault, stop).ConfigureAwait(false);
        }
        finally
        {
            _running.TryRemove(id, out _);
            call.Ended.SetResult();
        }
    }

    private static JsonRpcRequest RequestOf(string id, V1.Assignment task)
    {
        var meta = new JsonObject { ["progressToken"] = id, ["swim/idempotencyKey"] = task.IdempotencyKey };
        if (task.Traceparent.Length > 0) meta["traceparent"] = task.Traceparent;
        if (task.Tracestate.Length > 0) meta["tracestate"] = task.Tracestate;
        var arguments = JsonNode.Parse(task.ArgumentsJson);
        var call = new JsonObject { ["name"] = task.Tool.Split(':')[1], ["arguments"] = arguments, ["_meta"] = meta };
        return new JsonRpcRequest { Id = new RequestId(id), Method = RequestMethods.ToolsCall, Params = call };
    }

    private async Task<JsonNode?> CallAsync(string id, V1.Assignment task, CancellationToken cancel)
    {
        try
        {
            return await _link.AskAsync(() => RequestOf(id, task), cancel).ConfigureAwait(false);
        }
        catch (McpProtocolException refusal) when (refusal.ErrorCode == McpErrorCode.HeaderMismatch)
        {
            // The tool hasn't run. Since the last tool list, it may have changed which arguments it expects as HTTP headers, so refresh the
            // list and retry.
            await _tools.ReadAsync(cancel).ConfigureAwait(false);
            return await _link.AskAsync(() => RequestOf(id, task), cancel).ConfigureAwait(false);
        }
    }

    private bool IsLoss(Exception fault) => _link.Client.Completion.IsCompleted
        || fault is IOException or OperationCanceledException or HttpRequestException { StatusCode: null or HttpStatusCode.NotFound };

    private async Task<V1.WorkerMessage> EndOfAsync(Exception fault, CancellationToken stop)
    {
        if (stop.IsCancellationRequested) return new V1.WorkerMessage { Stopped = true };
        if (!IsLoss(fault)) return McpResult.Of(fault);
        // The attempt reports no result, and waits until its worker is removed. It then counts as lost, so a call that crashes its server
        // every time eventually fails as POISONED.
        _broken.TrySetResult(fault);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new V1.WorkerMessage { Stopped = true };
    }

    private ValueTask OnProgress(JsonRpcNotification notice, CancellationToken _)
    {
        var said = notice.Params.Deserialize<ProgressNotificationParams>(McpJsonUtilities.DefaultOptions);
        if (said is { ProgressToken.Token: string id, Progress: var step } && _running.TryGetValue(id, out var call))
            call.Outbox.Progress(step.Total > 0 ? step.Progress / step.Total.Value : 0, step.Message ?? "");
        return ValueTask.CompletedTask;
    }

    [GeneratedRegex("\"id\" *: *\"(call-[0-9]+)\"")]
    private static partial Regex CallId();

    private sealed record Call(AttemptOutbox Outbox)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // This source has no timer, so it doesn't need to be disposed.
        public CancellationTokenSource TooLarge { get; } = new();
    }
}
