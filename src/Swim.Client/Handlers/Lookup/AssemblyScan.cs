using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Implements <c>AddTasksFromAssembly</c>: it finds the classes of an assembly that have handlers or workflow methods. <c>Resolve</c>
/// decides later, when all services are known, whether each is served directly or through its interface, so the order of registrations
/// doesn't matter.
/// </summary>
internal sealed class AssemblyScan(Assembly assembly, Func<Type, bool> filter)
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly List<HandlerClass> _classes =
    [
        .. assembly.GetTypes().Where(IsConcreteOrStatic).Where(filter).Where(HasAttributes)
            .SelectMany(static type => new HandlerClass[] { new(type), new(type) { IsWorkflowClass = true } })
            .Where(static scanned => NamesOf(scanned).Count > 0),
    ];

    public bool IsEmpty => _classes.Count == 0;

    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(this);
        foreach (var type in _classes.Where(static scanned => !scanned.IsWorkflowClass && !scanned.Type.IsAbstract)
            .Select(static scanned => scanned.Type))
        {
            // The application may create such a class only in a factory for its interface. Registering it by type would fail
            // `ValidateOnBuild`.
            if (ContractsOf(type).Any()) services.TryAddScoped(type, scope => ActivatorUtilities.CreateInstance(scope, type));
            else services.TryAddScoped(type);
        }
    }

    /// <summary>
    /// Returns the types to serve in addition to those that the application has <paramref name="registered"/> individually.
    /// </summary>
    public IEnumerable<HandlerClass> Resolve(IEnumerable<HandlerClass> registered, IServiceProviderIsService? container)
    {
        return _classes.Where(scanned => !IsRegistered(scanned)).SelectMany(ServicesOf).Where(service => !IsRegistered(service));

        bool IsRegistered(HandlerClass scanned) =>
            registered.Any(other => other.Type == scanned.Type && (other.IsRemote || other.IsWorkflowClass == scanned.IsWorkflowClass));

        // Serving the class instead of its interface would bypass the decorators, factory and lifetime that the application has chosen.
        IEnumerable<HandlerClass> ServicesOf(HandlerClass scanned)
        {
            if (scanned.IsWorkflowClass) return [scanned];
            var contracts = ContractsOf(scanned.Type)
                .Where(contract => IsRegistered(contract) || container?.IsService(contract.Type) == true)
                .OrderByDescending(IsRegistered).ThenByDescending(static contract => NamesOf(contract).Count).ToList();
            var services = NamesOf(scanned).ConvertAll(name => contracts.Find(contract => NamesOf(contract).Contains(name)) ?? scanned);
            return services.Contains(scanned) ? [scanned] : services;
        }
    }

    private static bool IsConcreteOrStatic(Type type) =>
        type is { IsClass: true, ContainsGenericParameters: false } and ({ IsAbstract: false } or { IsSealed: true });

    private static bool HasAttributes(Type type) =>
        Ancestry(type).Any(static ancestor => ancestor.GetMethods(DeclaredMembers).Any(TaskAnnotation.IsOn));

    private static List<string> NamesOf(HandlerClass type) =>
        [.. type.GetHandlers(new ServiceClassResolver(null)).Where(static handler => !handler.IsForeign)
            .Select(static handler => handler.Declared.Name)];

    /// <summary>Returns the type's interfaces and abstract base classes that declare handlers.</summary>
    private static IEnumerable<HandlerClass> ContractsOf(Type type) =>
        Ancestry(type).Where(ancestor => ancestor != type && ancestor.IsAbstract && HasAttributes(ancestor))
            .Select(static ancestor => new HandlerClass(ancestor));

    private static IEnumerable<Type> Ancestry(Type type)
    {
        for (var next = type; next is not null && next != typeof(object); next = next.BaseType) yield return next;
        foreach (var contract in type.GetInterfaces()) yield return contract;
    }
}
