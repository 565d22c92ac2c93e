using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using Swim.Client.Handlers;

namespace Swim.Node.Mcp;

/// <summary>Runs attempts as calls of tools, on one connection.</summary>
internal sealed class McpCalls
{
    private static readonly TimeSpan CancelPatience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, (AttemptOutbox Outbox, Task Ended)> _running = new();
    private readonly TaskCompletionSource<Exception> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly McpClient _client;
    private long _lastNumber;

    public McpCalls(McpClient client)
    {
        _client = client;
        _ = client.RegisterNotificationHandler(NotificationMethods.ProgressNotification, OnProgress);
    }

    /// <summary>Ends when a call has found that the connection is gone.</summary>
    public Task<Exception> Broken => _broken.Task;

    /// <summary>Ends when the calls that run now have ended.</summary>
    public Task EndedAsync() => Task.WhenAll(_running.Values.Select(static call => call.Ended));

    /// <summary>Gives the message that ends the attempt, whatever happens.</summary>
    public async Task<V1.WorkerMessage> RunAsync(V1.Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var id = $"call-{Interlocked.Increment(ref _lastNumber)}";
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running[id] = (outbox, ended.Task);
        try
        {
            return McpResult.Of((await _client.SendRequestAsync(RequestOf(id, task), stop).ConfigureAwait(false)).Result);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // The SDK passes on whatever its transports and its serializer throw.
            return await EndOfAsync(id, fault, stop).ConfigureAwait(false);
        }
        finally
        {
            _running.TryRemove(id, out _);
            ended.SetResult();
        }
    }

    private static JsonRpcRequest RequestOf(string id, V1.Assignment task)
    {
        var meta = new JsonObject { ["progressToken"] = id, ["swim/idempotencyKey"] = task.IdempotencyKey };
        if (task.Traceparent.Length > 0) meta["traceparent"] = task.Traceparent;
        var arguments = JsonNode.Parse(task.ArgumentsJson);
        var call = new JsonObject { ["name"] = task.Tool.Split(':')[1], ["arguments"] = arguments, ["_meta"] = meta };
        return new JsonRpcRequest { Id = new RequestId(id), Method = RequestMethods.ToolsCall, Params = call };
    }

    // A server that was restarted answers 404 to its former clients.
    private bool IsLoss(Exception fault) => _client.Completion.IsCompleted
        || fault is IOException or OperationCanceledException or HttpRequestException { StatusCode: null or HttpStatusCode.NotFound };

    private async Task<V1.WorkerMessage> EndOfAsync(string id, Exception fault, CancellationToken stop)
    {
        if (stop.IsCancellationRequested) await CancelAsync(id).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        else if (IsLoss(fault)) await LoseAsync(fault, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        else return McpResult.Of(fault);
        return new V1.WorkerMessage { Stopped = true };
    }

    // The attempt reports nothing, and is lost with its worker. So a call that crashes its server each time is POISONED.
    private Task LoseAsync(Exception fault, CancellationToken stop)
    {
        _broken.TrySetResult(fault);
        return Task.Delay(Timeout.Infinite, stop);
    }

    // The SDK does not send this while an HTTP request is open. A server ignores a second one.
    private async Task CancelAsync(string id)
    {
        using var limit = new CancellationTokenSource(CancelPatience);
        var notice = new CancelledNotificationParams { RequestId = new RequestId(id) };
        await _client.SendNotificationAsync(NotificationMethods.CancelledNotification, notice, null, limit.Token).ConfigureAwait(false);
    }

    private ValueTask OnProgress(JsonRpcNotification notice, CancellationToken _)
    {
        var said = notice.Params.Deserialize<ProgressNotificationParams>(McpJsonUtilities.DefaultOptions);
        if (said is { ProgressToken.Token: string id, Progress: var step } && _running.TryGetValue(id, out var call))
            call.Outbox.Progress(step.Total > 0 ? step.Progress / step.Total.Value : 0, step.Message ?? "");
        return ValueTask.CompletedTask;
    }
}
