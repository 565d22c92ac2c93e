using System.Diagnostics;
using Grpc.Core;
using Swim.Client.Handlers;

namespace Swim.Client;

/// <summary>The span of a submission. The attempts of the workflow become its children.</summary>
internal sealed class SubmissionSpan : IDisposable
{
    private static readonly ActivitySource Source = new(AttemptTelemetry.Name);

    private readonly Activity? _span;
    private readonly TraceHeaders _headers;

    /// <summary>Continues <paramref name="earlier"/> if that has a trace, else the current one.</summary>
    public SubmissionSpan(string? name, TraceHeaders earlier)
    {
        var parent = ActivityContext.TryParse(earlier.Parent, earlier.State, isRemote: true, out var context) ? context : default;
        if (Source.HasListeners()) _span = Source.StartActivity(name is null ? "submit" : $"submit {name}", ActivityKind.Producer, parent);
        _headers = _span is null && parent != default ? earlier : TraceHeaders.Current;
    }

    /// <summary>The trace that its workflow continues.</summary>
    public TraceHeaders Headers => _headers;

    /// <summary>The options of one try, with the trace.</summary>
    public CallOptions AddTo(CallOptions call)
    {
        if (_headers.Parent is null) return call;
        var headers = new Metadata { { TraceHeaders.ParentName, _headers.Parent } };
        if (_headers.State is not null) headers.Add(TraceHeaders.StateName, _headers.State);
        return call.WithHeaders(headers);
    }

    public void Succeeded(string workflowId) => _span?.SetTag("swim.workflow.id", workflowId);

    public void Failed(SwimException failure) =>
        _span?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.Code).AddException(failure);

    public void Dispose() => _span?.Dispose();
}

/// <summary>A W3C trace context; both parts are null without one.</summary>
internal readonly record struct TraceHeaders(string? Parent, string? State)
{
    public const string ParentName = "traceparent";
    public const string StateName = "tracestate";

    /// <summary>What the program's propagator would send along with a request now.</summary>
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
}
