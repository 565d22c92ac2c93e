using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client.Enqueueing;

/// <summary>One call of <c>OnEnqueue</c>.</summary>
internal sealed record EnqueueCallback(Action<EnqueuedJob, IServiceProvider> Invoke);

/// <summary>Adds headers and the failure handler to what a program enqueues.</summary>
/// <param name="root">The program's services, outside of any scope. It is null for a client without services.</param>
internal sealed class EnqueueHooks(IServiceProvider? root)
{
    private readonly List<EnqueueCallback> _callbacks = [.. root?.GetServices<EnqueueCallback>() ?? []];
    private readonly FailureHandler? _failureHandler = root?.GetService<FailureHandler>();
    private readonly AsyncLocal<CurrentAttempt?> _attempt = new();
    private readonly ContinuationKeys _continuationKeys = new(root?.GetService<ILogger<SwimClient>>() ?? NullLogger<SwimClient>.Instance);

    public static EnqueueHooks None { get; } = new(null);

    private TaskContext? Attempt => _attempt.Value?.Context;

    /// <summary>Makes this the attempt that the caller's code enqueues for, until the result is disposed.</summary>
    public IDisposable Enter(TaskContext attempt) => _attempt.Value = new(attempt);

    /// <summary>Notes that the program cancels a key, directly or through the outbox.</summary>
    public void OnCancelled(string key)
    {
        _attempt.Value?.AddCancelledKey(key);
        _continuationKeys.OnCancelled(key);
    }

    /// <summary>Completes the request of a job or flow. <paramref name="scope"/> is that of the caller, if it has one.</summary>
    /// <exception cref="ArgumentException">The headers are not valid.</exception>
    public Submission Apply(Submission submission, HandlerLookup handlers, IServiceProvider? scope = null)
    {
        var request = submission.Request;
        if (_callbacks.Count == 0 && Attempt is not { Headers.Count: > 0 })
        {
            if (submission.Headers is { } given) HeaderRules.AddChecked(request.Headers, given!, submission.Name ?? "");
        }
        else
        {
            var job = new EnqueuedJob
            {
                Name = submission.Name ?? "",
                Key = request.IdempotencyKey.Length > 0 ? request.IdempotencyKey : null,
                Namespace = NameOf(request.Namespace),
            };
            request.Headers.Add(HeadersOf(job, submission.Headers ?? HeaderRules.None, scope));
        }

        request.FailureHandler = FailureHandlerFor(submission.Name, handlers);
        if (OlderNodes.HasKeyRule(request)) request.EnqueuedBy = _attempt.Value?.OriginFor(request.IdempotencyKey) ?? "";
        if (request is { After.Length: > 0, IdempotencyKey.Length: > 0 }) _continuationKeys.OnEnqueued(request.IdempotencyKey);
        OlderNodes.Guard(request);
        return submission;
    }

    /// <summary>Completes a schedule that is set at run time.</summary>
    /// <exception cref="ArgumentException">The headers are not valid.</exception>
    public void Apply(
        CreateScheduleRequest request, HandlerLookup handlers, IServiceProvider? scope, IReadOnlyDictionary<string, string>? headers = null)
    {
        var schedule = new EnqueuedJob { Name = request.Name, Namespace = NameOf(request.Namespace), IsSchedule = true };
        request.Headers.Add(HeadersOf(schedule, headers ?? HeaderRules.None, scope));
        AddFailureHandler(request, handlers);
    }

    public void AddFailureHandler(CreateScheduleRequest request, HandlerLookup handlers)
    {
        request.FailureHandler = _failureHandler?.NameIn(handlers) ?? "";
        OlderNodes.Guard(request);
    }

    private static string NameOf(string @namespace) => @namespace.Length > 0 ? @namespace : DeclaredSchedules.DefaultNamespace;

    // If a job that the failure handler enqueues were reported too, one failure could lead to reports without end.
    private string FailureHandlerFor(string? name, HandlerLookup handlers) =>
        _failureHandler?.NameIn(handlers) is { } handler && handler != name && handler != Attempt?.HandlerName ? handler : "";

    private Dictionary<string, string> HeadersOf(EnqueuedJob job, IReadOnlyDictionary<string, string> given, IServiceProvider? scope)
    {
        foreach (var (name, value) in Attempt?.Headers ?? HeaderRules.None) job.Headers[name] = value;
        foreach (var (name, value) in given) job.Headers[name] = value;
        if (_callbacks.Count > 0) RunCallbacks(job, scope);
        // What a call sets itself must win, or a job for another tenant would run as the caller's.
        foreach (var (name, value) in given) job.Headers[name] = value;
        return HeaderRules.Checked(job);
    }

    private void RunCallbacks(EnqueuedJob job, IServiceProvider? scope)
    {
        // A pooled context, or a service that a singleton holds, has only the root, where scoped services must not be created.
        if (scope?.GetService<IServiceProvider>() == root) scope = null;
        if ((scope ?? Attempt?.Services ?? RequestScope.Find(root!)) is { } services)
        {
            _callbacks.ForEach(callback => callback.Invoke(job, services));
            return;
        }

        var own = root!.CreateAsyncScope();
        try
        {
            _callbacks.ForEach(callback => callback.Invoke(job, own.ServiceProvider));
        }
        finally
        {
            // Dispose would throw for a service that is only IAsyncDisposable.
            own.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
