using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.Client.Workflows.Replay;
using Swim.Client.Workflows.Serving;

namespace Swim.Client.Handlers;

/// <summary>
/// Holds all handlers and workflow methods that an application serves, by name. It collects them from the registered classes, assembly
/// scans and delegates, validates them at startup, and describes them to the node when the worker connects.
/// </summary>
internal sealed class HandlerTable
{
    private const int PoolsMax = 64;
    private const int HandlersMax = 1_000;

    private readonly SwimWorkerOptions _options;
    private readonly IServiceScopeFactory _scopes;
    private readonly IServiceProviderIsService? _container;
    private readonly FailureHandler? _failureHandler;
    private readonly ILogger _log;
    private readonly ServiceClassResolver _serviceClasses;
    private readonly List<HandlerClass> _classes;
    private readonly ILookup<string, Handler> _byName;

    // The handlers with an inherited name that aren't served, each with the reason for a warning or an error.
    private readonly List<(ClassHandler Handler, string Reason)> _excluded = [];

    public HandlerTable(
        IEnumerable<HandlerClass> classes, IEnumerable<Handler> lambdas, IOptions<SwimWorkerOptions> options, IServiceProvider services)
    {
        _options = options.Value;
        _scopes = services.GetRequiredService<IServiceScopeFactory>();
        _container = services.GetService<IServiceProviderIsService>();
        _failureHandler = services.GetService<FailureHandler>();
        _log = HandlerLookup.LogOf(services.GetService<ILoggerFactory>());
        _serviceClasses = new ServiceClassResolver(_scopes) { MayCreate = false };
        Middleware = [.. services.GetServices<Middleware>()];
        Json = ValueJson.Complete(_options.Json);

        var scanned = services.GetServices<AssemblyScan>().SelectMany(scan => scan.Resolve(classes, _container));
        var byRemote = classes.Concat(scanned).Distinct().ToLookup(static registration => registration.IsRemote);
        _classes = [.. byRemote[false]];
        var served = SelectServed(
            [.. _classes.SelectMany(item => item.GetHandlers(_serviceClasses)).Select(static item => item.ToHandler()), .. lambdas]);
        var remote = byRemote[true].SelectMany(registration => registration.GetHandlers(_serviceClasses));
        _byName = ByName(served);
        Lookup = new HandlerLookup(
            [.. served.Select(static handler => handler.Source).OfType<ClassHandler>(), .. remote], _serviceClasses, _log)
        {
            ServedNames = [.. Names],
        };
    }

    public JsonSerializerOptions Json { get; }

    public HandlerLookup Lookup { get; }

    /// <summary>Gets the middleware that wraps each attempt, outermost first.</summary>
    public IReadOnlyList<Middleware> Middleware { get; }

    /// <summary>Gets the function that starts the trace of a replay. It is null unless <c>InspectOnly</c> was called.</summary>
    public Func<ReplayTrace>? StartTrace { get; private set; }

    public int Count => _byName.Count;

    public IEnumerable<string> Names => _byName.Select(static sameName => sameName.Key).Order(StringComparer.Ordinal);

    public Handler this[string name] => _byName[name].Single();

    public Handler? Find(string name) => _byName[name].FirstOrDefault();

    /// <summary>
    /// Creates the first message of a connection, which lists the worker's pools, its handlers and the tokens of its current attempts.
    /// </summary>
    public V1.WorkerHello CreateHello(string workerId, IEnumerable<string> tokens) => new()
    {
        WorkerId = workerId,
        Tokens = { tokens },
        TotalSlots = _options.TotalSlots ?? 0,
        Capabilities = { _options.Capabilities },
        Pools = { Names.GroupBy(WorkerTool.PoolOf).Select(PoolOf) },
    };

    /// <summary>
    /// Prepares the table for <c>SwimReplay</c>, which replays journals without running handlers. A service is then created only if its
    /// registration doesn't reveal its class.
    /// </summary>
    public void InspectOnly(IEnumerable<ServiceDescriptor> services, Func<ReplayTrace> startTrace)
    {
        StartTrace = startTrace;
        foreach (var service in services.Where(static descriptor => !descriptor.IsKeyedService).Reverse()
            .DistinctBy(static descriptor => descriptor.ServiceType))
        {
            var type = service.ServiceType.IsSealed ? service.ServiceType : service.ImplementationType;
            if (type is not null) _serviceClasses.RecordClass(service.ServiceType, type);
        }
    }

    /// <summary>
    /// Validates the options and all handlers, and logs any warnings. If there are errors, it throws one exception that lists them all.
    /// </summary>
    public async Task CheckAsync()
    {
        var errors = _options.Validate().Concat(_byName.SelectMany(FindErrors)).ToList();
        if (Count > HandlersMax || Names.Where(WorkerTool.Is).DistinctBy(WorkerTool.PoolOf).Count() > PoolsMax)
            errors.Add($"A program can have {HandlersMax} handlers in {PoolsMax} pools.");
        foreach (var registration in _classes)
        {
            if (await CheckClassAsync(registration).ConfigureAwait(false) is { } error) errors.Add(error);
        }

        // The limits are checked last, because the classes behind interfaces can have limits too, and are known only once they have been
        // created.
        errors.AddRange(
            _byName.SelectMany(static sameName => sameName).Select(handler => HandlerLimit.FindError(handler, Json)).OfType<string>());
        errors.AddRange(
            HandlerLimit.FindGroupErrors(_byName.SelectMany(static sameName => sameName).Select(static handler => handler.Settings)));
        errors.AddRange(GetClassHandlers().SelectMany(ContractCheck.FindErrors).Concat(FindFailureHandlerErrors()));
        if (errors.Count > 0)
            throw new InvalidOperationException(string.Join("\n- ", errors.Distinct().Prepend("The task handlers cannot start:")));
        _serviceClasses.MayCreate = true;
        LogWarnings();
    }

    private static ILookup<string, Handler> ByName(List<Handler> all) => all
        .SelectMany(static handler => handler.Declared.Names, static (handler, name) => (Name: name ?? "", Handler: handler))
        .ToLookup(static entry => entry.Name, static entry => entry.Handler);

    private static string? DescribeConflict(string? name, IEnumerable<Handler> handlers)
    {
        if (handlers.ToList() is not [var first, .., var last] sameName) return null;
        var remedy = last.Source?.Owner is { } owner && owner != first.Source?.Owner && !owner.IsWorkflowClass
            ? $"register each class under names of its own, as in AddTasks<{owner.Name}>(\"suffix\")"
            : "give each a name of its own";
        return $"{string.Join(" and ", sameName.Select(static handler => handler.Origin))} handle '{name}': {remedy}.";
    }

    private static V1.WorkerTask TaskOf(string name, SwimTaskAttribute task) => new()
    {
        Name = name.Split(':')[1],
        // Zero leaves the default to the task: one attempt, or those of a job if the task has `use_handler_settings`.
        Attempts = task.HasAttempts ? task.Attempts : 0,
        Version = task.Version,
        TimeoutMs = HandlerValidator.MillisecondsOf(task.Timeout)!.Value,
        HeartbeatTimeoutMs = HandlerValidator.MillisecondsOf(task.HeartbeatTimeout)!.Value,
    };

    private V1.WorkerPool PoolOf(IGrouping<string, string> names) => new()
    {
        Name = names.Key,
        Slots = _options.Pools.SlotsOf(names.Key) ?? _options.Slots,
        // Workflow methods are exempt. Their attempts are brief, and one may be needed to cancel the step that holds the last slot.
        ExemptFromTotal = names.All(name => this[name].Declared.IsWorkflow) || _options.IsExemptFromTotal?.Invoke(names.Key) == true,
        Tasks = { names.Select(TaskWithDeclarations) },
    };

    private V1.WorkerTask TaskWithDeclarations(string name)
    {
        var task = TaskOf(name, this[name].Settings);
        task.Limits = HandlerLimit.Declare(this[name], name, Json);
        task.Sensitive.Add(SensitivePaths.Split(this[name].Marks.DeclarationIn(Json)));
        return task;
    }

    /// <summary>
    /// Removes the handlers that the application doesn't serve: names that belong to another application, and inherited names that are
    /// invalid or conflict with another handler.
    /// </summary>
    private List<Handler> SelectServed(List<Handler> all)
    {
        // A class with its own handler attributes may implement an interface only to forward its calls to another application.
        foreach (var foreign in all.Select(static handler => handler.Source).Where(static source => source is { IsForeign: true }))
        {
            var contract = TypeNames.Of(foreign!.Annotation.Method.DeclaringType!);
            _excluded.Add((foreign, $"If {foreign.Origin} should run it, call AddTasks<{contract}>()."));
        }

        all = all.FindAll(static handler => handler.Source is not { IsForeign: true });
        var byName = ByName(all);
        foreach (var implied in all.Where(static handler => handler.Source is { IsImplied: true }))
        {
            var errors = implied.Declared.Names.Select(name => DescribeConflict(name, byName[name ?? ""])).Concat(FindErrors(implied));
            if (errors.OfType<string>().FirstOrDefault() is { } first) _excluded.Add((implied.Source!, first));
        }

        return all.FindAll(handler => !_excluded.Exists(excluded => excluded.Handler == handler.Source));
    }

    private IEnumerable<string> FindErrors(Handler handler) =>
        HandlerValidator.FindErrors(handler, Json, type => _container?.IsService(type) == true)
            .Concat(WorkflowMethodValidator.FindErrors(handler));

    private IEnumerable<string> FindErrors(IGrouping<string, Handler> sameName) =>
        sameName.SelectMany(FindErrors).Append(DescribeConflict(sameName.Key, sameName)).OfType<string>();

    // The node creates a failure report from a fixed document, so it can't honor these settings.
    private IEnumerable<string> FindFailureHandlerErrors() =>
        from handler in GetClassHandlers()
        where _failureHandler is not null && handler.Runs(_failureHandler.Target)
        where handler.Settings is { HasAttempts: true } or { Timeout: not null }
        select $"{handler.Origin}: a failure handler can't have Attempts or Timeout, because a report always gets 15 attempts of 30 "
            + "minutes. Remove them, or move them to a job that the handler enqueues.";

    private void LogWarnings()
    {
        var unserved = _excluded.Where(static excluded => excluded.Handler.IsNearest || excluded.Handler.IsForeign)
            .Select(static excluded => (excluded.Handler.Declared.Name, excluded.Reason))
            .Where(excluded => !_byName.Contains(excluded.Name));
        foreach (var (name, reason) in unserved.Distinct()) RegistrationLog.NotServed(_log, name, reason);
        foreach (var handler in GetClassHandlers()) ContractCheck.LogWarnings(handler, _serviceClasses, _log);
        var pools = Names.Select(WorkerTool.PoolOf).Distinct().ToList();
        foreach (var pool in _options.Pools.Except(pools)) RegistrationLog.PoolNotServed(_log, pool, string.Join(", ", pools));
    }

    private IEnumerable<ClassHandler> GetClassHandlers() =>
        _byName.SelectMany(static sameName => sameName).Select(static handler => handler.Source).OfType<ClassHandler>().Distinct();

    private string DescribeEmptyClass(HandlerClass registration)
    {
        if (registration.IsWorkflowClass) return $"{registration.Name} has no method with [SwimWorkflow]. Add handlers with AddTasks.";
        var remedy = (registration with { IsWorkflowClass = true }).GetHandlers(_serviceClasses).Any()
            ? " Add workflow methods with AddWorkflows."
            : registration.Type.IsAbstract ? " Mark its own methods, or add the class that has the marks."
            : "";
        return $"{registration.Name} has no method with [SwimTask].{remedy}";
    }

    /// <summary>Checks that a registered class has handlers and can be created. Returns an error message, or null.</summary>
    private async Task<string?> CheckClassAsync(HandlerClass registration)
    {
        var served = GetClassHandlers().Where(handler => handler.Owner == registration).ToList();
        if (served.Count == 0)
            return _excluded.Find(excluded => excluded.Handler.Owner == registration).Reason ?? DescribeEmptyClass(registration);
        if (registration.IsWorkflowClass) return WorkflowMethodValidator.FindClassError(registration.Type);
        if (served.TrueForAll(static handler => handler.Method.IsStatic)) return null;
        if (StartTrace is not null && _serviceClasses.FindRecorded(registration.Type) is not null) return null;
        try
        {
            var scope = _scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false)) _serviceClasses.Record(
                registration.Type, scope.ServiceProvider.GetRequiredService(registration.Type));
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A constructor may throw anything.
            if (StartTrace is null && !Middleware.Any(static layer => layer.IsFromApplication))
                return $"{registration.Name} cannot be created: {error.Message}";
            _serviceClasses.RecordNeedsMiddleware(registration.Type);
            var ignoredSettingsHint = registration.Type.IsAbstract
                ? $" Only the settings and limits on {registration.Name} itself count, not those on its class."
                : "";
            RegistrationLog.NotCreated(_log, registration.Name, error.Message + ignoredSettingsHint);
            return null;
        }
    }
}
