using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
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
    private readonly ILogger _log;
    private readonly ServiceClasses _services;
    private readonly List<HandlerClass> _classes;
    private readonly ILookup<string, Handler> _byName;

    // The handlers with an inherited name that aren't served, each with the reason for a warning or an error.
    private readonly List<(ClassHandler Handler, string Why)> _leftOut = [];

    public HandlerTable(
        IEnumerable<HandlerClass> classes, IEnumerable<Handler> lambdas, IOptions<SwimWorkerOptions> options, IServiceProvider program)
    {
        _options = options.Value;
        _scopes = program.GetRequiredService<IServiceScopeFactory>();
        _container = program.GetService<IServiceProviderIsService>();
        _log = HandlerLookup.LogOf(program.GetService<ILoggerFactory>());
        _services = new ServiceClasses(_scopes) { MayCreate = false };
        Middleware = [.. program.GetServices<Middleware>()];
        Json = ValueJson.Complete(_options.Json);

        var scanned = program.GetServices<AssemblyScan>().SelectMany(scan => scan.Resolve(classes, _container));
        var byRemote = classes.Concat(scanned).Distinct().ToLookup(static one => one.IsRemote);
        _classes = [.. byRemote[false]];
        var served = Served([.. _classes.SelectMany(one => one.Handlers(_services)).Select(static one => one.ToHandler()), .. lambdas]);
        var remote = byRemote[true].SelectMany(one => one.Handlers(_services));
        _byName = ByName(served);
        Lookup = new HandlerLookup([.. served.Select(static one => one.Source).OfType<ClassHandler>(), .. remote], _services, _log)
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

    public IEnumerable<string> Names => _byName.Select(static same => same.Key).Order(StringComparer.Ordinal);

    public Handler this[string name] => _byName[name].Single();

    public Handler? Find(string name) => _byName[name].FirstOrDefault();

    /// <summary>
    /// Creates the first message of a connection, which lists the worker's pools, its handlers and the tokens of its current attempts.
    /// </summary>
    public V1.WorkerHello Hello(string workerId, IEnumerable<string> tokens) => new()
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
        foreach (var service in services.Where(static one => !one.IsKeyedService).Reverse().DistinctBy(static one => one.ServiceType))
        {
            var type = service.ServiceType.IsSealed ? service.ServiceType : service.ImplementationType;
            if (type is not null) _services.NoteClass(service.ServiceType, type);
        }
    }

    /// <summary>
    /// Validates the options and all handlers, and logs any warnings. If there are errors, it throws one exception that lists them all.
    /// </summary>
    public async Task CheckAsync()
    {
        var faults = _options.Validate().Concat(_byName.SelectMany(FaultsIn)).ToList();
        if (Count > HandlersMax || Names.Where(WorkerTool.Is).DistinctBy(WorkerTool.PoolOf).Count() > PoolsMax)
            faults.Add($"A program can have {HandlersMax} handlers in {PoolsMax} pools.");
        foreach (var one in _classes)
        {
            if (await FaultInAsync(one).ConfigureAwait(false) is { } fault) faults.Add(fault);
        }

        // The limits are checked last, because the classes behind interfaces can have limits too, and are known only once they have been
        // created.
        faults.AddRange(_byName.SelectMany(static same => same).Select(handler => HandlerLimit.FaultIn(handler, Json)).OfType<string>());
        faults.AddRange(HandlerLimit.FaultsInGroups(_byName.SelectMany(static same => same).Select(static handler => handler.Settings)));
        if (faults.Count > 0)
            throw new InvalidOperationException(string.Join("\n- ", faults.Distinct().Prepend("The task handlers cannot start:")));
        _services.MayCreate = true;
        foreach (var warning in Warnings().Distinct()) WorkerLog.Doubtful(_log, warning);
    }

    private static ILookup<string, Handler> ByName(List<Handler> all) => all
        .SelectMany(static handler => handler.Declared.Names, static (handler, name) => (Name: name ?? "", Handler: handler))
        .ToLookup(static one => one.Name, static one => one.Handler);

    private static string? Conflict(string? name, IEnumerable<Handler> handlers)
    {
        if (handlers.ToList() is not [var first, .., var last] same) return null;
        var remedy = last.Source?.Owner is { } owner && owner != first.Source?.Owner && !owner.IsOfWorkflows
            ? $"register each class under names of its own, as in AddTasks<{owner.Name}>(\"suffix\")"
            : "give each a name of its own";
        return $"{string.Join(" and ", same.Select(static handler => handler.Origin))} handle '{name}': {remedy}.";
    }

    private static V1.WorkerTask TaskOf(string name, SwimTaskAttribute task) => new()
    {
        Name = name.Split(':')[1],
        Attempts = task.Attempts,
        Version = task.Version,
        TimeoutMs = HandlerRules.MillisecondsOf(task.Timeout)!.Value,
        HeartbeatTimeoutMs = HandlerRules.MillisecondsOf(task.HeartbeatTimeout)!.Value,
    };

    private V1.WorkerPool PoolOf(IGrouping<string, string> names) => new()
    {
        Name = names.Key,
        Slots = _options.Pools.SlotsOf(names.Key) ?? _options.Slots,
        // Workflow methods are exempt. Their attempts are brief, and one may be needed to cancel the step that holds the last slot.
        ExemptFromTotal = names.All(name => this[name].Declared.IsWorkflow) || _options.IsExemptFromTotal?.Invoke(names.Key) == true,
        Tasks = { names.Select(name => TaskOf(name, this[name].Settings)) },
    };

    /// <summary>
    /// Removes the handlers that the application doesn't serve: names that belong to another application, and inherited names that are
    /// invalid or conflict with another handler.
    /// </summary>
    private List<Handler> Served(List<Handler> all)
    {
        // A class with its own handler attributes may implement an interface only to forward its calls to another application.
        foreach (var foreign in all.Select(static handler => handler.Source).Where(static one => one is { IsForeign: true }))
        {
            var contract = TypeNames.Of(foreign!.Mark.Method.DeclaringType!);
            _leftOut.Add((foreign, $"If {foreign.Origin} should run it, call AddTasks<{contract}>()."));
        }

        all = all.FindAll(static handler => handler.Source is not { IsForeign: true });
        var byName = ByName(all);
        foreach (var implied in all.Where(static handler => handler.Source is { IsImplied: true }))
        {
            var why = implied.Declared.Names.Select(name => Conflict(name, byName[name ?? ""])).Concat(FaultsIn(implied));
            if (why.OfType<string>().FirstOrDefault() is { } first) _leftOut.Add((implied.Source!, first));
        }

        return all.FindAll(handler => !_leftOut.Exists(one => one.Handler == handler.Source));
    }

    private IEnumerable<string> FaultsIn(Handler handler) =>
        HandlerRules.FaultsIn(handler, Json, type => _container?.IsService(type) == true).Concat(WorkflowRules.FaultsIn(handler));

    private IEnumerable<string> FaultsIn(IGrouping<string, Handler> same) =>
        same.SelectMany(FaultsIn).Append(Conflict(same.Key, same)).OfType<string>();

    private IEnumerable<string> Warnings() =>
    [
        .. _leftOut.Where(one => (one.Handler.IsNearest || one.Handler.IsForeign) && !_byName.Contains(one.Handler.Declared.Name))
            .Select(static one => $"'{one.Handler.Declared.Name}' is not served here. {one.Why}"),
        .. OfClasses().SelectMany(handler => ContractWarnings.Of(handler, _services)),
        .. _byName.SelectMany(static same => same).SelectMany(handler => HandlerRules.WarningsOf(handler, Json)),
        .. _options.Pools.WarningsFor([.. Names.Select(WorkerTool.PoolOf).Distinct()]),
    ];

    private IEnumerable<ClassHandler> OfClasses() =>
        _byName.SelectMany(static same => same).Select(static handler => handler.Source).OfType<ClassHandler>().Distinct();

    private string WhyEmpty(HandlerClass one)
    {
        if (one.IsOfWorkflows) return $"{one.Name} has no method with [SwimWorkflow]. Add handlers with AddTasks.";
        var remedy = (one with { IsOfWorkflows = true }).Handlers(_services).Any() ? " Add workflow methods with AddWorkflows."
            : one.Type.IsAbstract ? " Mark its own methods, or add the class that has the marks."
            : "";
        return $"{one.Name} has no method with [SwimTask].{remedy}";
    }

    /// <summary>Checks that a registered class has handlers and can be created. Returns an error message, or null.</summary>
    private async Task<string?> FaultInAsync(HandlerClass one)
    {
        var served = OfClasses().Where(handler => handler.Owner == one).ToList();
        if (served.Count == 0) return _leftOut.Find(left => left.Handler.Owner == one).Why ?? WhyEmpty(one);
        if (one.IsOfWorkflows) return WorkflowRules.FaultIn(one.Type);
        if (served.TrueForAll(static handler => handler.Method.IsStatic)) return null;
        if (StartTrace is not null && _services.Noted(one.Type) is not null) return null;
        try
        {
            var scope = _scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false)) _services.Note(one.Type, scope.ServiceProvider.GetRequiredService(one.Type));
            return null;
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // A constructor may throw anything.
            if (StartTrace is null && !Middleware.Any(static layer => layer.IsOfApplication))
                return $"{one.Name} cannot be created: {fault.Message}";
            _services.NoteNeedsMiddleware(one.Type);
            var unread = one.Type.IsAbstract ? $" Only the settings and limits on {one.Name} itself count, not those on its class." : "";
            WorkerLog.Doubtful(
                _log, $"{one.Name} cannot be created at the start, so middleware must supply what it lacks: {fault.Message}{unread}");
            return null;
        }
    }
}
