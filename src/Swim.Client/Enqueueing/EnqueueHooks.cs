using System.Collections.Concurrent;
using Google.Protobuf.Collections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Syntax;
using Swim.V1;

namespace Swim.Client.Enqueueing;

/// <summary>Holds a callback that was registered with <c>OnEnqueue</c>, and the service collection that it was added to.</summary>
internal sealed record EnqueueCallback(Action<EnqueuedJob, IServiceProvider> Invoke, IServiceCollection Registrations);

/// <summary>
/// Adds headers and the failure handler to the jobs, flows and schedules that an application submits. Headers come from the running
/// attempt, from the <c>OnEnqueue</c> callbacks and from the call's options, which take precedence.
/// </summary>
/// <remarks>
/// The callbacks need a dependency injection scope, for example to read the tenant. They get the first of these that exists:
/// <list type="number">
/// <item>The scope of an enclosing <c>EnqueueScope</c> block.</item>
/// <item>The scope of the <c>ISwimJobs</c> or database context that is enqueueing.</item>
/// <item>The scope of the running attempt or web request.</item>
/// <item>A new, empty scope.</item>
/// </list>
/// <para>The last two are guesses, so the call throws if another scope that may be the caller's gives different headers.</para>
/// </remarks>
/// <param name="root">The application's root service provider, or null for a client that was created without dependency injection.</param>
internal sealed class EnqueueHooks(IServiceProvider? root)
{
    private readonly List<EnqueueCallback> _callbacks = [.. root?.GetServices<EnqueueCallback>() ?? []];
    private readonly FailureHandler? _failureHandler = root?.GetService<FailureHandler>();
    private readonly AsyncLocal<CurrentAttempt?> _attempt = new();

    // ASP.NET Core forgets a request when it finishes, whereas this value stays with the work that the request has started.
    private readonly AsyncLocal<bool> _startedInRequest = new();
    private readonly OpenScopes _openScopes = new();
    private readonly ConcurrentDictionary<Type, bool> _isTracked = new();
    private readonly EnqueueWarnings _warnings =
        new((root?.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance).CreateLogger<SwimClient>());

    public static EnqueueHooks None { get; } = new(null);

    private TaskContext? Attempt => _attempt.Value?.Context;

    private IServiceProvider? ExplicitScope => EnqueueScope.Current is { } scope && scope.Hooks == this ? scope.Services : null;

    private IServiceProvider? OuterScope => Attempt?.Services ?? RequestScope.Find(root!);

    private string OuterScopeName => Attempt is null ? "the current web request" : "the running job";

    private HashSet<Type> Singletons => field ??= GuessedScope.SingletonsIn(_callbacks[0].Registrations);

    /// <summary>
    /// Makes this attempt the ambient one for everything that its handler enqueues, until the returned object is disposed. The
    /// attempt inherits neither the enqueue scope nor the transaction of the code that started its worker.
    /// </summary>
    public IDisposable Enter(TaskContext attempt)
    {
        EnqueueScope.Suppress();
        return _attempt.Value = new(attempt, TransactionGuard.Suppress());
    }

    /// <summary>Records that a scope has created a service that the callbacks read.</summary>
    public OpenScopes.Entry OnScopeUsed(IServiceProvider scope)
    {
        var outer = OuterScope ?? root!;
        if (scope == outer && scope != root && Attempt is null) _startedInRequest.Value = true;
        return scope != outer && scope != root ? _openScopes.Add(scope, outer) : new(null, scope);
    }

    /// <summary>
    /// Warns if the handling of a failure report sets or triggers a schedule. A schedule's failed runs are always reported, so that could
    /// loop forever.
    /// </summary>
    public void OnScheduleStarted(string name)
    {
        if (Attempt is { IsPartOfReport: true } attempt) _warnings.ReportsMayRepeat(attempt.HandlerName, name);
    }

    /// <summary>Records that the application is cancelling a job key, directly or through the outbox.</summary>
    public void OnCancelled(string key) => _attempt.Value?.AddCancelledKey(key);

    /// <summary>
    /// Adds headers and the failure handler to the request of a job or flow. <paramref name="scope"/> is the caller's scope, if it has one.
    /// With <paramref name="inheritsScope"/>, the scope of the surrounding attempt or web request is used instead, unless the application
    /// has set something in the caller's scope.
    /// </summary>
    /// <exception cref="ArgumentException">The headers are not valid.</exception>
    /// <exception cref="InvalidOperationException">The headers depend on the caller's scope, which is unknown.</exception>
    public Submission Apply(Submission submission, HandlerLookup handlers, IServiceProvider? scope = null, bool inheritsScope = false)
    {
        var request = submission.Message;
        if (_callbacks.Count == 0 && Attempt is not { Headers.Count: > 0 })
        {
            if (submission.Headers is { } explicitHeaders)
                HeaderRules.ValidateAndCopy(request.Headers, explicitHeaders!, submission.Name ?? "");
        }
        else
        {
            var job = new EnqueuedJob
            {
                Name = submission.Name ?? "",
                Key = request.IdempotencyKey.Length > 0 ? request.IdempotencyKey : null,
                Namespace = NameOf(request.Namespace),
            };
            request.Headers.Add(BuildHeaders(job, submission.Headers ?? HeaderRules.None, scope, inheritsScope));
        }

        // If work that descends from a report were reported too, one failure could cause an endless series of reports.
        if (Attempt is { IsPartOfReport: true }) MarkAsDescendant(request, submission.Name ?? "");
        else request.FailureHandler = FailureHandlerFor(submission.Name, request.Headers, handlers);
        LabelsHeader.Inherit(request.Headers, Attempt);
        request.EnqueuedBy = _attempt.Value?.OriginFor(request.IdempotencyKey) ?? "";
        return submission;
    }

    /// <summary>Adds headers to a YAML or JSON document, from the same sources as those of a job.</summary>
    public void ApplyToDocument(ISubmitRequest request)
    {
        if (_callbacks.Count > 0 || Attempt is { Headers.Count: > 0 })
        {
            var key = request.IdempotencyKey.Length > 0 ? request.IdempotencyKey : null;
            var document = new EnqueuedJob { Key = key, Namespace = NameOf(request.Namespace) };
            request.Headers.MergeFrom(BuildHeaders(document, request.Headers, scope: null));
        }

        if (Attempt is { IsPartOfReport: true }) MarkAsDescendant(request, "a document");
        LabelsHeader.Inherit(request.Headers, Attempt);
        if (request.EnqueuedBy.Length == 0) request.EnqueuedBy = _attempt.Value?.OriginFor(request.IdempotencyKey) ?? "";
    }

    /// <summary>Returns the headers of a request to a workflow method, which come from the same sources as those of a job.</summary>
    /// <exception cref="ArgumentException">The explicit headers are not valid.</exception>
    public Dictionary<string, string> HeadersOfRequest(
        string name, string @namespace, IReadOnlyDictionary<string, string> explicitHeaders) =>
        BuildHeaders(new EnqueuedJob { Name = name, Namespace = NameOf(@namespace) }, explicitHeaders, scope: null);

    /// <summary>Adds headers and the failure handler to a schedule that is set at run time.</summary>
    /// <exception cref="ArgumentException">The headers are not valid.</exception>
    public void Apply(
        CreateScheduleRequest request, HandlerLookup handlers, IServiceProvider? scope, IReadOnlyDictionary<string, string>? headers = null)
    {
        var schedule = new EnqueuedJob { Name = request.Name, Namespace = NameOf(request.Namespace), IsSchedule = true };
        headers = SensitiveHeader.Add(headers, SensitiveHeader.PathsIn(request.Headers));
        request.Headers.MergeFrom(BuildHeaders(schedule, headers ?? HeaderRules.None, scope));
        AddFailureHandler(request, handlers);
    }

    public void AddFailureHandler(CreateScheduleRequest request, HandlerLookup handlers)
    {
        request.FailureHandler = FailureHandlerFor(null, request.Headers, handlers);
    }

    private static string NameOf(string @namespace) => @namespace.Length > 0 ? @namespace : DeclaredSchedules.DefaultNamespace;

    private static string SubjectOf(EnqueuedJob job) => job.IsSchedule ? "a schedule" : job.Name.Length > 0 ? job.Name : "a document";

    // The scope has no effect if the call itself sets all of the application's headers.
    private static bool IsOverridden(CallbackDryRun run, IReadOnlyDictionary<string, string> explicitHeaders) =>
        explicitHeaders.Keys.Any(IsOfApplication) && run.Headers.Keys.Where(IsOfApplication).All(explicitHeaders.ContainsKey);

    private static bool IsOfApplication(string header) =>
        header != BaggageHeader.Name && !header.StartsWith("swim-", StringComparison.Ordinal);

    private static void MarkAsDescendant(ISubmitRequest request, string name)
    {
        request.Headers[ReportHeaders.Descendant] = "1";
        HeaderRules.ValidateAndCopy(new Dictionary<string, string>(), request.Headers!, name);
    }

    private static InvalidOperationException CreateScopeError(EnqueuedJob job, string reason) => new(
        $"Swim can't tell which dependency injection scope is enqueueing {SubjectOf(job)}, so the work could get the wrong tenant or user. "
        + $"{reason} Use the ISwimJobs of the caller's scope, wrap the call in 'using (EnqueueScope.Begin(services))', or pass Headers in "
        + "the options.");

    /// <summary>
    /// Returns the failure handler's name, and adds the header with its concurrency limit. Returns an empty string if there is no failure
    /// handler, or if the job calls that handler itself.
    /// </summary>
    private string FailureHandlerFor(string? name, MapField<string, string> headers, HandlerLookup handlers)
    {
        if (_failureHandler?.SettingsIn(handlers) is not { } handler || handler.Name == name) return "";
        if (ReportHeaders.LimitOf(handler) is not { } limit) return handler.Name;

        // The handler's workers declare its limit too, so the header must not make a call fail.
        headers[ReportHeaders.Limit] = limit;
        if (!HeaderRules.AreWithinLimits(headers!)) headers.Remove(ReportHeaders.Limit);
        return handler.Name;
    }

    private Dictionary<string, string> BuildHeaders(
        EnqueuedJob job, IReadOnlyDictionary<string, string> explicitHeaders, IServiceProvider? scope, bool inheritsScope = false)
    {
        foreach (var (name, value) in Attempt?.Headers ?? HeaderRules.None) job.Headers[name] = value;
        foreach (var (name, value) in explicitHeaders) job.Headers[name] = value;
        if (_callbacks.Count > 0) RunCallbacks(job, explicitHeaders, ExplicitScope ?? scope, inheritsScope && ExplicitScope is null);
        job.Headers.TryGetValue(SensitivePaths.Header, out var sensitive);
        // Headers from the call's options must win over the callbacks. Otherwise, a job for another tenant would run as the caller's
        // tenant.
        foreach (var (name, value) in explicitHeaders) job.Headers[name] = value;
        if (sensitive is not null)
            job.Headers[SensitivePaths.Header] = SensitivePaths.Union(sensitive, SensitiveHeader.PathsIn(explicitHeaders));
        return HeaderRules.Validate(job);
    }

    private void RunCallbacks(
        EnqueuedJob job, IReadOnlyDictionary<string, string> explicitHeaders, IServiceProvider? scope, bool inheritsScope)
    {
        // A database context from a factory, or a service that a singleton holds, has only the root provider. Scoped services must not be
        // created there.
        if (scope is not null && scope.GetService<IServiceProvider>() != root)
        {
            if (inheritsScope && OuterScope is { } outerScope && outerScope != scope)
                ChooseScope(job, explicitHeaders, scope, outerScope).ApplyTo(job);
            else _callbacks.ForEach(callback => callback.Invoke(job, scope));
            if (ExplicitScope is null) RejectLostHeaders(job, explicitHeaders, scope);
            return;
        }

        GuessScope(job, explicitHeaders).ApplyTo(job);
    }

    // An inner scope doesn't inherit the tenant of its web request or job. The callbacks run in the outer scope only if something seems to
    // be missing, because other threads may be using that scope.
    private void RejectLostHeaders(EnqueuedJob job, IReadOnlyDictionary<string, string> explicitHeaders, IServiceProvider scope)
    {
        if (OuterScope is not { } outerScope || outerScope == scope) return;
        if (job.Headers.Keys.Any(IsOfApplication) && !job.Headers.Values.Contains(null)) return;
        foreach (var (header, value) in RunIn(outerScope, job).Headers)
        {
            if (value is null || explicitHeaders.ContainsKey(header) || (job.Headers.TryGetValue(header, out var own) && own is not null))
                continue;
            throw new InvalidOperationException(
                $"The header '{header}' is set in {OuterScopeName}, but not in the inner scope that is enqueueing {SubjectOf(job)}, so the "
                + "work could lose its tenant or user. Set the value in the inner scope. To enqueue without the header, pass null for it "
                + "in Headers, or wrap the call in 'using (EnqueueScope.Begin(services))'.");
        }
    }

    // Applications open an inner scope to switch tenants, but also just to get a second database context. Only dry runs of the callbacks
    // can tell these cases apart.
    private CallbackDryRun ChooseScope(
        EnqueuedJob job, IReadOnlyDictionary<string, string> explicitHeaders, IServiceProvider innerScope, IServiceProvider outerScope)
    {
        var empty = RunIn(null, job);
        if (empty is { ScopedServices: [], Error: null }) return empty;
        var inner = RunIn(innerScope, job);
        var outer = RunIn(outerScope, job);
        var emptyAgain = RunIn(null, job);
        if (inner.Overrides(outer, empty, emptyAgain)) return inner;
        var disputed = inner.DifferencesFrom(outer).Except(emptyAgain.DifferencesFrom(empty)).Except(explicitHeaders.Keys);
        return disputed.FirstOrDefault() is { } header
            ? throw CreateScopeError(job, $"The header '{header}' is set in {OuterScopeName}, but not in the scope of the DbContext.")
            : outer;
    }

    // The scope of the job or web request, or else an empty one, is right unless the application has a scope of its own that disagrees.
    private CallbackDryRun GuessScope(EnqueuedJob job, IReadOnlyDictionary<string, string> explicitHeaders)
    {
        var outerScope = OuterScope;
        var guess = RunIn(outerScope, job);
        if (guess.ScopedServices.Count == 0) return guess;
        if (outerScope is null && (_attempt.Value is not null || _startedInRequest.Value) && !IsOverridden(guess, explicitHeaders))
            throw CreateScopeError(job, "The web request or job that started this call has already finished.");
        if (guess.ScopedServices.Find(service => !IsTracked(service)) is { } untracked && !IsOverridden(guess, explicitHeaders))
        {
            throw CreateScopeError(job, $"OnEnqueue reads {untracked.Name}, and Swim can't tell which scopes have that service. It can if "
                + "you add the service and its dependencies to the IServiceCollection before OnEnqueue, and resolve it with "
                + "GetRequiredService<T>().");
        }

        // Another thread may have disposed a scope in the meantime.
        var rivals = _openScopes.Within(outerScope ?? root!).Select(scope => RunIn(scope, job))
            .Where(static rival => rival.Error is not ObjectDisposedException).ToList();
        if (rivals.Count == 0) return guess;

        // A header that differs even between two runs in one scope, such as a timestamp, says nothing about the scope.
        var ignored = RunIn(outerScope, job).DifferencesFrom(guess).Concat(explicitHeaders.Keys);
        return rivals.SelectMany(guess.DifferencesFrom).Except(ignored).FirstOrDefault() is { } header
            ? throw CreateScopeError(job, $"The header '{header}' differs between "
                + $"{(outerScope is null ? "a new scope" : OuterScopeName)} and an open scope that the application has created.")
            : guess;
    }

    private bool IsTracked(Type service) =>
        _isTracked.GetOrAdd(service, static (type, all) => CallbackServices.IsTracked(all, type), _callbacks[0].Registrations);

    // Runs the callbacks on a copy of the job. Without a scope, they get a new, empty one.
    private CallbackDryRun RunIn(IServiceProvider? services, EnqueuedJob job)
    {
        if (services is not null) return CallbackDryRun.Run(_callbacks, job, new GuessedScope(services, Singletons));
        var scope = root!.CreateAsyncScope();
        try
        {
            OpenScopes.Exclude(scope.ServiceProvider);
            return RunIn(scope.ServiceProvider, job);
        }
        finally
        {
            // Dispose would throw for a service that is only IAsyncDisposable.
            scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
