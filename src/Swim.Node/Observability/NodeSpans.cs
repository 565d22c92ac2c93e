using System.Diagnostics;
using Swim.Core.Contract;

namespace Swim.Node.Observability;

/// <summary>
/// Creates a tracing span for each workflow and each attempt that this node has planned. A span is created after the work has finished,
/// with the recorded start and end times.
/// </summary>
internal static class NodeSpans
{
    public const string SourceName = "Swim.Orchestrator";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>True if a listener, such as OpenTelemetry, has subscribed to these spans.</summary>
    public static bool HasListeners => Source.HasListeners();

    public static void Record(SpanEnded ended)
    {
        if (!HasListeners) return;
        var isAttempt = ended.Task.Length > 0;
        var (name, start) = (isAttempt ? ended.Name : $"workflow {ended.Name}", TimeOf(ended.StartedUnixMs));
        using var span = Start(name, ended, start);
        if (span is null) return;
        span.SetTag("swim.workflow.id", ended.Workflow.ToString());
        span.SetEndTime(TimeOf(Math.Max(ended.StartedUnixMs, ended.EndedUnixMs)).UtcDateTime);
        if (isAttempt) span.SetTag("swim.task", ended.Task).SetTag("swim.attempt", ended.Attempt).SetTag("swim.node", $"{ended.Executor}");
        // A handler's span has this tag too. A handler knows only the last segment of its task's path, so the same segment is used here.
        if (isAttempt) span.SetTag("swim.task.id", ended.Task[(ended.Task.LastIndexOf('/') + 1)..]);
        if (ended.Failure is { Code.Length: > 0 } failure)
            span.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.Code);
    }

    // The times come from other nodes, so they may be out of range.
    private static DateTimeOffset TimeOf(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    // If the submitter had no trace, the workflow's ID becomes the trace ID. A ratio-based sampler then keeps either all of the workflow's
    // spans or none.
    private static Activity? Start(string name, SpanEnded ended, DateTimeOffset start) =>
        ended.Trace.Split(' ', 2) is var parts
        && ActivityContext.TryParse(parts[0], parts.ElementAtOrDefault(1), isRemote: true, out var parent)
            ? Source.StartActivity(name, ActivityKind.Internal, parent, startTime: start)
            : RootSpans.Start(Source, name, ActivityTraceId.CreateFromString(ended.Workflow.ToString()), start);
}
