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
internal sealed partial class McpToolCaller
{
    private readonly ConcurrentDictionary<string, RunningCall> _callsById = new();
    private readonly TaskCompletionSource<Exception> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly McpRenewingClient _link;
    private readonly McpToolReader _tools;
    private long _lastNumber;

    public McpToolCaller(McpRenewingClient link, McpToolReader tools)
    {
        (_link, _tools) = (link, tools);
        link.ForEachSession(client => client.RegisterNotificationHandler(NotificationMethods.ProgressNotification, OnProgress));
    }

    /// <summary>Completes with the exception when a call finds that the connection is lost.</summary>
    public Task<Exception> Broken => _broken.Task;

    /// <summary>Returns a task that completes when the currently running calls have finished.</summary>
    public Task WaitForRunningCallsAsync() => Task.WhenAll(_callsById.Values.Select(static call => call.Finished.Task));

    /// <summary>
    /// Fails the call for which the response was too large to read, if <paramref name="startAndEnd"/> of the message contains its request
    /// ID.
    /// </summary>
    public void OnMessageTruncated(string startAndEnd)
    {
        if (_callsById.TryGetValue(CallId().Match(startAndEnd).Groups[1].Value, out var call)) _ = call.TooLarge.CancelAsync();
    }

    /// <summary>Runs an attempt, and returns the message that reports its result. Failures are returned instead of thrown.</summary>
    public async Task<V1.WorkerMessage> RunAsync(V1.Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var id = $"call-{Interlocked.Increment(ref _lastNumber)}";
        var call = _callsById[id] = new RunningCall(outbox);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop, call.TooLarge.Token);
        try
        {
            return McpResult.Of(await CallAsync(id, task, linked.Token).ConfigureAwait(false));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The SDK can throw any exception of its transports and its serializer.
            return await HandleFailureAsync(call.TooLarge.IsCancellationRequested
                ? new McpTooLargeException()
                : exception, stop).ConfigureAwait(false);
        }
        finally
        {
            _callsById.TryRemove(id, out _);
            call.Finished.SetResult();
        }
    }

    private static JsonRpcRequest CreateRequest(string id, V1.Assignment task)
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
            return await _link.SendAsync(() => CreateRequest(id, task), cancel).ConfigureAwait(false);
        }
        catch (McpProtocolException exception) when (exception.ErrorCode == McpErrorCode.HeaderMismatch)
        {
            // The tool hasn't run. Since the last tool list, it may have changed which arguments it expects as HTTP headers, so refresh the
            // list and retry.
            await _tools.ReadAsync(cancel).ConfigureAwait(false);
            return await _link.SendAsync(() => CreateRequest(id, task), cancel).ConfigureAwait(false);
        }
    }

    private bool IsConnectionLoss(Exception exception) => _link.Client.Completion.IsCompleted
        || exception is IOException or OperationCanceledException or HttpRequestException { StatusCode: null or HttpStatusCode.NotFound };

    private async Task<V1.WorkerMessage> HandleFailureAsync(Exception exception, CancellationToken stop)
    {
        if (stop.IsCancellationRequested) return new V1.WorkerMessage { Stopped = true };
        if (!IsConnectionLoss(exception)) return McpResult.Of(exception);
        // The attempt reports no result, and waits until its worker is removed. It then counts as lost, so a call that crashes its server
        // every time eventually fails as POISONED.
        _broken.TrySetResult(exception);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new V1.WorkerMessage { Stopped = true };
    }

    private ValueTask OnProgress(JsonRpcNotification notification, CancellationToken _)
    {
        var update = notification.Params.Deserialize<ProgressNotificationParams>(McpJsonUtilities.DefaultOptions);
        if (update is { ProgressToken.Token: string id, Progress: var step } && _callsById.TryGetValue(id, out var call))
            call.Outbox.Progress(step.Total > 0 ? step.Progress / step.Total.Value : 0, step.Message ?? "");
        return ValueTask.CompletedTask;
    }

    [GeneratedRegex("\"id\" *: *\"(call-[0-9]+)\"")]
    private static partial Regex CallId();

    private sealed record RunningCall(AttemptOutbox Outbox)
    {
        public TaskCompletionSource Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // This source has no timer, so it doesn't need to be disposed.
        public CancellationTokenSource TooLarge { get; } = new();
    }
}
