using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Workers;

namespace Swim.Node.Grpc;

/// <summary>Converts the log of one task attempt to the response of <c>GetLogs</c>.</summary>
internal static class LogMapping
{
    public static V1.GetLogsResponse ToProto(LogsShown logs, long from)
    {
        var (task, finishedAttempt) = (logs.Task, logs.Task.Attempts is [var only] ? only : null);
        var isLatest = logs.Attempt == task.Attempt;
        var isDropped = logs.Attempt > 1 && logs.Attempt - 1 <= task.DroppedAttempts;
        var hasSucceeded = isLatest && task.State == TaskState.Succeeded;
        var failure = hasSucceeded ? null : finishedAttempt?.Failure ?? (isLatest ? task.Failure : null);
        // A short-lived program has no log. Its output is stored with the attempt's result instead.
        var storedOutput = logs.Next == 0 && task.Tool == ToolCatalog.Shell
            ? StoredOutputOf(task, finishedAttempt, hasSucceeded).ToList()
            : [];
        return new V1.GetLogsResponse
        {
            Attempt = logs.Attempt,
            Entries = { logs.Entries.Concat(storedOutput.Where((_, number) => number >= from)).Select(ToProto) },
            Dropped = Math.Max(0, logs.Next - from - logs.Entries.Count),
            Next = Math.Max(from, logs.Next + storedOutput.Count),
            Ended = finishedAttempt is not null || logs.Attempt < task.Attempt || task.State.IsTerminal(),
            OutputJson = hasSucceeded && task.Tool != ToolCatalog.Shell ? Encoding.UTF8.GetString(task.Output.Span) : "",
            Error = failure is { Code.Length: > 0 } ? new V1.Error { Code = failure.Code, Message = failure.Message } : null,
            TaskState = (V1.TaskState)task.State,
            LatestAttempt = task.Attempt,
            AttemptDropped = isDropped,
        };
    }

    private static V1.TaskLogEntry ToProto(LogEntry entry) => new() { UnixMs = entry.UnixMs, Level = entry.Level, Text = entry.Text };

    private static IEnumerable<LogEntry> StoredOutputOf(TaskView task, AttemptView? finishedAttempt, bool hasSucceeded)
    {
        var tail = hasSucceeded ? TailOf(JsonNode.Parse(task.Output.Span)) : finishedAttempt?.Written ?? OutputTail.Empty;
        var unixMs = finishedAttempt?.EndedUnixMs ?? task.FinishedUnixMs;
        return new (string Name, ReadOnlyMemory<byte> Bytes)[] { ("stdout", tail.StandardOutput), ("stderr", tail.StandardError) }
            .Where(static stream => !stream.Bytes.IsEmpty)
            .Select(stream => new LogEntry(unixMs, stream.Name, OutputText.WithoutLineEnd(OutputText.Of(stream.Bytes.Span))));
    }

    private static OutputTail TailOf(JsonNode? result) => new(BytesOf(result, "stdout"), BytesOf(result, "stderr"));

    private static byte[] BytesOf(JsonNode? result, string name) =>
        (string?)result?[name] is { } text
            ? Encoding.UTF8.GetBytes(text)
            : Convert.FromBase64String((string?)result?[name + "_base64"] ?? "");
}
