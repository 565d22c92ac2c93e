using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Client;

namespace Swim.Conformance;

/// <summary>The handlers that every conformance program has.</summary>
internal sealed partial class Handlers
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    [SwimTask("test:echo")]
    public static JsonElement? Echo(EchoArguments arguments) => arguments.Value;

    [SwimTask("test:whole")]
    public static JsonElement? Whole(JsonElement? value) => value;

    [SwimTask("test:nothing")]
    public static Task NothingAsync() => Task.CompletedTask;

    [SwimTask("test:context")]
    public static JsonObject Context(TaskContext task) => new()
    {
        ["namespace"] = task.Namespace,
        ["workflowId"] = task.WorkflowId,
        ["taskId"] = task.TaskId,
        ["attempt"] = task.Attempt,
        ["lastAttempt"] = task.IsLastAttempt,
        ["idempotencyKey"] = task.IdempotencyKey,
        ["fencingToken"] = task.FencingToken.ToString(CultureInfo.InvariantCulture),
        ["headers"] = JsonSerializer.SerializeToNode(task.Headers),
        ["checkpoint"] = task.LastCheckpoint<JsonNode>(),
    };

    [SwimTask("test:fail")]
    public static void Fail(string code, string message, bool permanent, long retryAfterMs) =>
        throw new TaskFailedException(code, message) { Retryable = !permanent, RetryAfter = TimeSpan.FromMilliseconds(retryAfterMs) };

    [SwimTask("test:throw")]
    public static void Throw(string message) => throw new InvalidOperationException(message);

    [SwimTask("test:snooze")]
    public static void Snooze(long ms, TaskContext task) => throw task.Snooze(TimeSpan.FromMilliseconds(ms));

    [SwimTask("test:child")]
    public static TaskResult<JsonElement> Child(string document, JsonElement input) => TaskResult.Workflow<JsonElement>(document, input);

    [SwimTask("test:text")]
    public static string Text(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    [SwimTask("test:cycle")]
    public static Link Cycle()
    {
        var link = new Link();
        return link.Next = link;
    }

    [SwimTask("test:checkpoint")]
    public static string Checkpoint(int count, TaskContext task)
    {
        task.Checkpoint(new string('x', count));
        return "saved";
    }

    [SwimTask("test:wait")]
    public static async Task<string> WaitAsync(string gate, TaskContext task)
    {
        Print("started", task);
        try
        {
            while (!File.Exists(gate)) await Task.Delay(PollInterval, task.CancellationToken);
            return "opened";
        }
        catch (OperationCanceledException)
        {
            Print("stopping", task);
            throw;
        }
    }

    [SwimTask("test:report")]
    public static Task<string> ReportAsync(string gate, TaskContext task)
    {
        LogHalfway(task.Logger);
        task.ReportProgress(0.5, "half");
        task.Checkpoint(new Position(1));
        task.Checkpoint(new Position(2));
        task.ExtendDeadline(TimeSpan.FromSeconds(600));
        return WaitAsync(gate, task);
    }

    [SwimTask("test:block")]
    public static string Block(string gate, TaskContext task)
    {
        Print("started", task);
        while (!File.Exists(gate)) Thread.Sleep(PollInterval);
        return "opened";
    }

    [SwimTask(
        "test:limited", Attempts = 3, Timeout = "45s", HeartbeatTimeout = "20s", Concurrency = 4, Rate = "10/min", RateBy = "tenant",
        FairnessBy = "tenant", CircuitBreaker = "mail", BreakAfter = 7, BreakFor = "60s")]
    public static string Limited([SwimSensitive] string tenant) => tenant;

    private static void Print(string name, TaskContext task) =>
        Console.WriteLine(new JsonObject { ["event"] = name, ["id"] = task.WorkflowId }.ToJsonString());

    [LoggerMessage(LogLevel.Information, "halfway")]
    private static partial void LogHalfway(ILogger log);

    internal sealed record EchoArguments(JsonElement? Value);

    internal sealed record Position(int Page);

    internal sealed class Link
    {
        public Link? Next { get; set; }
    }
}
