using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Resolves the lambda of a job, schedule, step or outbox row to the handler name under which it is stored. It chooses the registered
/// handler that runs the method that the lambda would call. If there is none, it uses the name in the method's attribute, because another
/// application may run the handler. See docs/internals/execution.md.
/// </summary>
internal sealed class HandlerLookup(IReadOnlyList<ClassHandler> handlers, ServiceClasses services, ILogger log)
{
    private readonly ConcurrentDictionary<HandlerCall, HandlerBinding> _found = new();
    private readonly ConcurrentDictionary<string, bool> _told = new();

    /// <summary>Gets a lookup that has no registered handlers, and therefore relies only on attributes.</summary>
    public static HandlerLookup None { get; } = Without(NullLogger.Instance);

    /// <summary>Gets all handler names that this application serves, including those of delegates.</summary>
    public HashSet<string> ServedNames { get; init; } = [];

    public static HandlerLookup Without(ILogger log) => new([], new ServiceClasses(null), log);

    /// <summary>Returns the lookup of an application, which may be only a client with no handlers of its own.</summary>
    public static HandlerLookup Of(IServiceProvider program)
    {
        if (program.GetService<HandlerTable>() is { } table) return table.Lookup;
        var services = new ServiceClasses(null);
        var remote = program.GetServices<HandlerClass>().Distinct().SelectMany(one => one.Handlers(services));
        return new HandlerLookup([.. remote], services, LogOf(program.GetService<ILoggerFactory>()));
    }

    public static ILogger LogOf(ILoggerFactory? loggers) => loggers?.CreateLogger("Swim.Tasks") ?? NullLogger.Instance;

    /// <exception cref="ArgumentException">A different method would run, or none. The message says how to fix the lambda.</exception>
    public HandlerBinding Find(HandlerCall call) =>
        services.MayCreate ? _found.GetOrAdd(call, static (call, self) => self.Search(call), this) : Search(call);

    /// <summary>Narrows the candidates to those that match the predicate, unless none does.</summary>
    private static List<ClassHandler> Prefer(List<ClassHandler> all, Predicate<ClassHandler> isBetter) =>
        all.Count > 1 && all.FindAll(isBetter) is { Count: > 0 } better ? better : all;

    private static bool HasNameOf(HandlerCall call, ClassHandler handler) => handler.Declared.Names.Contains(call.Task?.Name);

    private static string WrongClass(HandlerCall call, ClassHandler handler) =>
        $"{call} would run in {TypeNames.Of(handler.Class)}, which is registered for '{handler.Declared.Name}'.";

    private static string OwnName(HandlerCall call) =>
        $"register {TypeNames.Of(call.Type)} under names of its own: AddTasks<{TypeNames.Of(call.Type)}>(\"suffix\")";

    private HandlerBinding Search(HandlerCall call)
    {
        var fitting = handlers.Where(handler => handler.Runs(call) && MayServe(call, handler)).ToList();
        fitting = Prefer(fitting, handler => handler.Owner.Type == call.Type);
        fitting = Prefer(fitting, handler => handler.Class == services.ClassOf(call.Type));
        // If a class is registered both with and without a suffix, new work uses the suffix. The plain names serve only work that is
        // already stored.
        if (fitting.DistinctBy(static handler => handler.Owner.Type).Count() == 1)
            fitting = Prefer(fitting, static handler => handler.Owner.Suffix is not null);
        fitting = Prefer(fitting, handler => HasNameOf(call, handler));
        fitting = Prefer(fitting, static handler => handler.IsNearest);
        fitting = Prefer(fitting, static handler => !handler.Owner.IsRemote);
        return fitting switch
        {
            [] => ByMark(call),
            [var only] => Bind(call, only),
            _ => throw new ArgumentException(
                $"{call} could be {string.Join(" or ", fitting.Select(static one => $"{one.Origin} ('{one.Declared.Name}')"))}. "
                + "Write the lambda for one class, whose method has one name."),
        };
    }

    private bool MayServe(HandlerCall call, ClassHandler handler)
    {
        if (handler.Owner.Type == call.Type || call.Task is not { Name: var name }) return true;
        // A call on a class can't rely on an interface's registration, because a later deployment may map that interface to another class.
        if (call.BorrowsMark && handler.Owner.Type.IsInterface) return false;
        return handler.Mark.Task.Names.Contains(name) || (!ServedNames.Contains(name) && handler.Class == services.ClassOf(call.Type));
    }

    private HandlerBinding Bind(HandlerCall call, ClassHandler handler)
    {
        var hasName = HasNameOf(call, handler);
        if (OtherClassOf(call, handler) is { } other)
        {
            var type = TypeNames.Of(call.Type);
            var message = $"{WrongClass(call, handler)} To run it in {TypeNames.Of(other)}, mark the method in {type} and call "
                + $"AddTasks<{type}>(). Otherwise write the lambda for {handler.Owner.Name}.";
            // This is only a warning if the handler's class declares the name itself. That may be intended, as when the interface's service
            // only enqueues.
            if (!hasName || (handler.IsImplied && handler.Mark.IsOnInterface)) throw new ArgumentException(message);
            Warn(message);
        }

        // The lambda's own handler name and parameter names are kept if they reach the handler, because a workflow's ID depends on them.
        var inputs = new HandlerInputs(handler.Method.GetParameters());
        var ownNames = handlers.Where(one => one.Owner.Type == handler.Owner.Type && one.Method == handler.Method)
            .SelectMany(static one => one.Declared.Names);
        return new HandlerBinding(
            handler.SettingsFor(call).Renamed(hasName ? call.Task!.Name : handler.Declared.Name, hasName ? call.Task!.Names : ownNames),
            inputs.HasNamesOf(call.Inputs) ? call.Inputs : inputs,
            !handler.Owner.IsRemote);
    }

    // Returns the class that the lambda's type resolves to in this application, or null if that is the handler's class or is unknown.
    private Type? OtherClassOf(HandlerCall call, ClassHandler handler)
    {
        if (call.Method.IsStatic || handler.Owner.Type == call.Type || handler.Class == call.Type) return null;
        var meant = (handler.Owner.IsRemote ? null : services.ClassOf(call.Type)) ?? call.Type;
        return meant.IsAbstract || meant == handler.Class ? null : meant;
    }

    // Binds a call that no registered class runs. It is assumed to be for a handler in another application, unless its attribute would make
    // a different local class run the job.
    private HandlerBinding ByMark(HandlerCall call)
    {
        var mark = call.Mark ?? throw call.Unmarked();
        var sibling = handlers.FirstOrDefault(handler => handler.Mark.Method.HasSameMetadataDefinitionAs(mark.Method));
        var rival = handlers.FirstOrDefault(handler => HasNameOf(call, handler));
        if (sibling is not null && rival?.MayReach(call) != true && !(call.Type.IsInterface && call.Type.IsAssignableTo(rival?.Owner.Type)))
        {
            throw new ArgumentException(
                $"{call} is not registered, and shares its [SwimTask] with {sibling.Origin}, which would run in its place. "
                + $"Write the lambda for {sibling.Owner.Name}, or {OwnName(call)}.");
        }

        if (call.BorrowsMark)
        {
            var contract = TypeNames.Of(mark.Method.DeclaringType!);
            throw new ArgumentException($"{call} has no [SwimTask] of its own. Write the lambda for {contract}, or {OwnName(call)}.");
        }

        if (rival is not null && (call.SharesMark || !call.Type.IsAbstract))
            Warn($"{WrongClass(call, rival)} If that is not meant, {OwnName(call)}.");
        else if (call.SharesMark) WarnOfSharedName(call);
        return new HandlerBinding(call.Task!, call.Inputs, IsLocal: false);
    }

    /// <summary>Logs a warning, once for each reason.</summary>
    public void Warn(string reason)
    {
        if (_told.TryAdd(reason, true)) WorkerLog.Doubtful(log, reason);
    }

    private void WarnOfSharedName(HandlerCall call) => Warn(
        $"{call} is stored as '{call.Task!.Name}', a name that other types share, and runs in whichever is registered for it. "
        + $"Repeat the worker's registration here: AddRemoteTasks<{TypeNames.Of(call.Type)}>(), with its suffix if it has one.");
}
