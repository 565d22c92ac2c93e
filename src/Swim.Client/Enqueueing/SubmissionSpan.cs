using System.Diagnostics;
using Grpc.Core;
using Swim.Client.Handlers;

namespace Swim.Client;

/// <summary>
/// Represents the tracing span of a submission. Its trace context is sent with the request, so that the spans of the workflow's attempts
/// become its children.
/// </summary>
internal sealed class SubmissionSpan : IDisposable
{
    private static readonly ActivitySource Source = new(AttemptTelemetry.Name);

    private readonly Activity? _span;
    private readonly TraceHeaders _headers;

    /// <summary>
    /// Starts the span as a child of <paramref name="savedTrace"/> if that has a trace, and otherwise of the current activity.
    /// </summary>
    public SubmissionSpan(string? name, TraceHeaders savedTrace)
    {
        var parent = ActivityContext.TryParse(savedTrace.Parent, savedTrace.State, isRemote: true, out var context) ? context : default;
        if (Source.HasListeners())
        {
            var spanName = name is null ? "submit" : $"submit {name}";
            _span = Source.StartActivity(spanName, ActivityKind.Producer, parent, MessagingTags.OfSubmission(name));
        }

        _headers = _span is null && parent != default ? savedTrace : TraceHeaders.Current;
    }

    /// <summary>Gets the trace context that the workflow continues.</summary>
    public TraceHeaders Headers => _headers;

    public void Succeeded(string workflowId) => _span?.SetTag("swim.workflow.id", workflowId).SetTag(MessagingTags.MessageId, workflowId);

    public void Failed(SwimException failure) =>
        _span?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.Code).AddException(failure);

    public void Dispose() => _span?.Dispose();
}

/// <summary>Holds the two headers of a W3C trace context. Both are null if there is no trace.</summary>
internal readonly record struct TraceHeaders(string? Parent, string? State)
{
    public const string ParentName = "traceparent";
    public const string StateName = "tracestate";

    /// <summary>Gets the headers that the application's propagator would add to an outgoing request now.</summary>
    public static TraceHeaders Current
    {
        get
        {
            if (Activity.Current is not { } activity) return default;
            var headers = new Dictionary<string, string>();
            DistributedContextPropagator.Current.Inject(activity, headers, (_, name, value) => headers[name] = value);
            return new TraceHeaders(headers.GetValueOrDefault(ParentName), headers.GetValueOrDefault(StateName));
        }
    }

    /// <summary>Adds the headers to the options of a gRPC call.</summary>
    public CallOptions AddTo(CallOptions call)
    {
        if (Parent is null) return call;
        var headers = new Metadata { { ParentName, Parent } };
        if (State is not null) headers.Add(StateName, State);
        return call.WithHeaders(headers);
    }

    /// <summary>Returns a job as an entry of a batch. The original stays without a trace, because it may be sent again.</summary>
    public V1.EnqueueJobRequest AddTo(V1.EnqueueJobRequest job) =>
        Parent is null ? job : new(job) { Traceparent = Parent, Tracestate = State ?? "" };
}
