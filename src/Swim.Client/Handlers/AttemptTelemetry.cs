using System.Diagnostics;
using System.Diagnostics.Metrics;
using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Records the tracing span and the metrics of each attempt that a worker runs. The activity source and the meter are both named
/// <c>Swim</c>.
/// </summary>
internal sealed class AttemptTelemetry : IDisposable
{
    public const string Name = "Swim";

    private static readonly double[] DurationBuckets =
        [0.001, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400, 259_200, 604_800];

    private readonly ActivitySource _source = new(Name);
    private readonly Histogram<double> _duration;
    private readonly UpDownCounter<long> _running;

    public AttemptTelemetry(IMeterFactory meters)
    {
        var meter = meters.Create(Name);
        var advice = new InstrumentAdvice<double> { HistogramBucketBoundaries = DurationBuckets };

        // Labels: swim.tool, swim.outcome
        _duration = meter.CreateHistogram("swim.handler.duration", "s", "The duration of attempts, in seconds.", advice: advice);

        // Labels: swim.tool
        _running = meter.CreateUpDownCounter<long>("swim.handler.running", "{attempt}", "Attempts in progress.");
    }

    /// <summary>Counts an attempt as running, and starts a span that continues the submitter's trace.</summary>
    public Activity? Begin(Assignment task)
    {
        var span = StartSpan(task);
        _running.Add(1, ToolTagOf(task));
        return span;
    }

    /// <summary>Records an attempt's outcome and duration. <paramref name="startedAt"/> is a <see cref="Stopwatch"/> timestamp.</summary>
    public void End(Assignment task, Activity? span, long startedAt, WorkerMessage outcome)
    {
        var tool = ToolTagOf(task);
        _running.Add(-1, tool);
        _duration.Record(Stopwatch.GetElapsedTime(startedAt).TotalSeconds, tool, new("swim.outcome", OutcomeNameOf(outcome)));
        if (outcome.Failure is { Snooze: false } failure)
            span?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.Code);
    }

    public void Dispose() => _source.Dispose();

    private static KeyValuePair<string, object?> ToolTagOf(Assignment task) => new("swim.tool", task.Tool);

    private static string OutcomeNameOf(WorkerMessage outcome) => outcome switch
    {
        { HasOutputJson: true } or { Workflow: not null } or { Decided: not null } => "succeeded",
        { Stopped: true } => "stopped",
        { Failure.Snooze: true } => "snoozed",
        _ => "failed",
    };

    private Activity? StartSpan(Assignment task)
    {
        // If the task has no trace context, the span must not become a child of the worker's own connection.
        Activity.Current = null;
        if (!_source.HasListeners()) return null;
        var state = task.Tracestate.Length > 0 ? task.Tracestate : null;
        var parent = ActivityContext.TryParse(task.Traceparent, state, isRemote: true, out var context) ? context : default;
        return _source.StartActivity(task.Tool, ActivityKind.Consumer, parent, MessagingTags.OfAttempt(task.Tool))
            ?.SetTag(MessagingTags.MessageId, task.WorkflowId)
            .SetTag("swim.workflow.id", task.WorkflowId).SetTag("swim.task.id", task.TaskId).SetTag("swim.attempt", task.Attempt);
    }
}
