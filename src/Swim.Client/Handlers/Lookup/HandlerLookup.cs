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
internal sealed class HandlerLookup(IReadOnlyList<ClassHandler> handlers, ServiceClassResolver serviceClasses, ILogger log)
{
    private readonly ConcurrentDictionary<HandlerCall, HandlerBinding> _bindings = new();
    private readonly ConcurrentDictionary<string, bool> _loggedWarnings = new();

    /// <summary>Gets a lookup that has no registered handlers, and therefore relies only on attributes.</summary>
    public static HandlerLookup None { get; } = CreateEmpty(NullLogger.Instance);

    /// <summary>Gets all handler names that this application serves, including those of delegates.</summary>
    public HashSet<string> ServedNames { get; init; } = [];

    public static HandlerLookup CreateEmpty(ILogger log) => new([], new ServiceClassResolver(null), log);

    /// <summary>Returns the lookup of an application, which may be only a client with no handlers of its own.</summary>
    public static HandlerLookup Of(IServiceProvider provider)
    {
        if (provider.GetService<HandlerTable>() is { } table) return table.Lookup;
        var serviceClasses = new ServiceClassResolver(null);
        var remote = provider.GetServices<HandlerClass>().Distinct().SelectMany(registration => registration.GetHandlers(serviceClasses));
        return new HandlerLookup([.. remote], serviceClasses, LogOf(provider.GetService<ILoggerFactory>()));
    }

    public static ILogger LogOf(ILoggerFactory? loggers) => loggers?.CreateLogger("Swim.Tasks") ?? NullLogger.Instance;

    /// <exception cref="ArgumentException">A different method would run, or none. The message says how to fix the lambda.</exception>
    public HandlerBinding Find(HandlerCall call) =>
        serviceClasses.MayCreate ? _bindings.GetOrAdd(call, static (call, self) => self.Search(call), this) : Search(call);

    /// <summary>Narrows the candidates to those that match the predicate, unless none does.</summary>
    private static List<ClassHandler> Prefer(List<ClassHandler> all, Predicate<ClassHandler> isBetter) =>
        all.Count > 1 && all.FindAll(isBetter) is { Count: > 0 } better ? better : all;

    private static bool HasNameOf(HandlerCall call, ClassHandler handler) => handler.Declared.Names.Contains(call.Task?.Name);

    private static string DescribeWrongClass(HandlerCall call, ClassHandler handler) =>
        $"{call} would run in {TypeNames.Of(handler.ConcreteType)}, which is registered for '{handler.Declared.Name}'.";

    private static string AdviseSuffix(HandlerCall call) =>
        $"register {TypeNames.Of(call.Type)} under names of its own: AddTasks<{TypeNames.Of(call.Type)}>(\"suffix\")";

    private HandlerBinding Search(HandlerCall call)
    {
        var candidates = handlers.Where(handler => handler.Runs(call) && MayServe(call, handler)).ToList();
        candidates = Prefer(candidates, handler => handler.Owner.Type == call.Type);
        candidates = Prefer(candidates, handler => handler.ConcreteType == serviceClasses.ClassOf(call.Type));
        // If a class is registered both with and without a suffix, new work uses the suffix. The plain names serve only work that is
        // already stored.
        if (candidates.DistinctBy(static handler => handler.Owner.Type).Count() == 1)
            candidates = Prefer(candidates, static handler => handler.Owner.Suffix is not null);
        candidates = Prefer(candidates, handler => HasNameOf(call, handler));
        candidates = Prefer(candidates, static handler => handler.IsNearest);
        candidates = Prefer(candidates, static handler => !handler.Owner.IsRemote);
        return candidates switch
        {
            [] => BindByAttribute(call),
            [var only] => Bind(call, only),
            _ => throw new ArgumentException(
                $"{call} could be {string.Join(" or ", candidates.Select(static candidate => $"{candidate.Origin} ('{candidate.Declared.Name}')"))}. "
                + "Write the lambda for one class, whose method has one name."),
        };
    }

    private bool MayServe(HandlerCall call, ClassHandler handler)
    {
        if (handler.Owner.Type == call.Type || call.Task is not { Name: var name }) return true;
        // A call on a class can't rely on an interface's registration, because a later deployment may map that interface to another class.
        if (call.BorrowsAnnotation && handler.Owner.Type.IsInterface) return false;
        return handler.Annotation.Task.Names.Contains(name)
            || (!ServedNames.Contains(name) && handler.ConcreteType == serviceClasses.ClassOf(call.Type));
    }

    private HandlerBinding Bind(HandlerCall call, ClassHandler handler)
    {
        var hasName = HasNameOf(call, handler);
        if (OtherClassOf(call, handler) is { } other)
        {
            var type = TypeNames.Of(call.Type);
            var message = $"{DescribeWrongClass(call, handler)} To run it in {TypeNames.Of(other)}, mark the method in {type} and call "
                + $"AddTasks<{type}>(). Otherwise write the lambda for {handler.Owner.Name}.";
            // This is only a warning if the handler's class declares the name itself. That may be intended, as when the interface's service
            // only enqueues.
            if (!hasName || (handler.IsImplied && handler.Annotation.IsOnInterface)) throw new ArgumentException(message);
            WarnOfOtherClass(message);
        }

        // The lambda's own handler name and parameter names are kept if they reach the handler, because a workflow's ID depends on them.
        var inputs = new HandlerInputs(handler.Method.GetParameters());
        var ownNames = handlers.Where(candidate => candidate.Owner.Type == handler.Owner.Type && candidate.Method == handler.Method)
            .SelectMany(static candidate => candidate.Declared.Names);
        if (inputs.HasNamesOf(call.Inputs)) inputs = call.Inputs;
        return new HandlerBinding(
            handler.Settings.Renamed(hasName ? call.Task!.Name : handler.Declared.Name, hasName ? call.Task!.Names : ownNames),
            inputs,
            !handler.Owner.IsRemote)
        {
            Marks = new HandlerMarks(inputs, call.Method, handler.Method, MethodDispatch.Resolve(handler.ConcreteType, handler.Method)),
        };
    }

    // Returns the class that the lambda's type resolves to in this application, or null if that is the handler's class or is unknown.
    private Type? OtherClassOf(HandlerCall call, ClassHandler handler)
    {
        if (call.Method.IsStatic || handler.Owner.Type == call.Type || handler.ConcreteType == call.Type) return null;
        var intended = (handler.Owner.IsRemote ? null : serviceClasses.ClassOf(call.Type)) ?? call.Type;
        return intended.IsAbstract || intended == handler.ConcreteType ? null : intended;
    }

    // Binds a call that no registered class runs. It is assumed to be for a handler in another application, unless its attribute would make
    // a different local class run the job.
    private HandlerBinding BindByAttribute(HandlerCall call)
    {
        var annotation = call.Annotation ?? throw call.CreateMissingAttributeError();
        var sibling = handlers.FirstOrDefault(handler => handler.Annotation.Method.HasSameMetadataDefinitionAs(annotation.Method));
        var sameNamed = handlers.FirstOrDefault(handler => HasNameOf(call, handler));
        if (sibling is not null && sameNamed?.MayReach(call) != true
            && !(call.Type.IsInterface && call.Type.IsAssignableTo(sameNamed?.Owner.Type)))
        {
            throw new ArgumentException(
                $"{call} is not registered, and shares its [SwimTask] with {sibling.Origin}, which would run in its place. "
                + $"Write the lambda for {sibling.Owner.Name}, or {AdviseSuffix(call)}.");
        }

        if (call.BorrowsAnnotation)
        {
            var contract = TypeNames.Of(annotation.Method.DeclaringType!);
            throw new ArgumentException($"{call} has no [SwimTask] of its own. Write the lambda for {contract}, or {AdviseSuffix(call)}.");
        }

        if (sameNamed is not null && (call.SharesAnnotation || !call.Type.IsAbstract))
            WarnOfOtherClass($"{DescribeWrongClass(call, sameNamed)} If that is not meant, {AdviseSuffix(call)}.");
        else if (call.SharesAnnotation) WarnOfSharedName(call);
        return new HandlerBinding(call.Task!, call.Inputs, IsLocal: false) { Marks = new HandlerMarks(call.Inputs, call.Method) };
    }

    private void WarnOfOtherClass(string reason)
    {
        if (_loggedWarnings.TryAdd(reason, true)) RegistrationLog.OtherClassRuns(log, reason);
    }

    private void WarnOfSharedName(HandlerCall call)
    {
        if (_loggedWarnings.TryAdd($"{call}", true)) RegistrationLog.NameShared(log, $"{call}", call.Task!.Name, TypeNames.Of(call.Type));
    }
}
