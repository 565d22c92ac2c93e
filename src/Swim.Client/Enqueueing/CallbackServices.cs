using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Values;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Finds the services that an <c>OnEnqueue</c> callback reads, and wraps their registrations so that <see cref="OpenScopes"/> learns of
/// each scope that creates one. The container has no event for a new scope, and the application's other registrations are left unchanged.
/// </summary>
internal static class CallbackServices
{
    /// <summary>Wraps the existing registrations of the services that a callback resolves, and of their dependencies.</summary>
    public static void Track(IServiceCollection services, Delegate callback)
    {
        foreach (var service in RegistrationsBehind(ResolvedBy(callback.Method, []), services))
        {
            if (OriginalOf(service) is not null || FactoryOf(service) is not { } create) continue;
            services[services.IndexOf(service)] = new(service.ServiceType, new TrackingFactory(service, create).Create, service.Lifetime);
        }
    }

    /// <summary>Returns true if no scope can have its own state for this service without being reported.</summary>
    public static bool IsTracked(IServiceCollection services, Type type) =>
        RegistrationOf(type, services) is not null
        && RegistrationsBehind([type], services).TrueForAll(static service => OriginalOf(service) is not null);

    private static ServiceDescriptor? RegistrationOf(Type type, IServiceCollection services) =>
        services.LastOrDefault(service => service.ServiceType == type && !service.IsKeyedService);

    private static ServiceDescriptor? OriginalOf(ServiceDescriptor service) =>
        (service.ImplementationFactory?.Target as TrackingFactory)?.Original;

    // Dependencies count too, because an application may set the tenant on one service, and the callback may read it through another.
    private static List<ServiceDescriptor> RegistrationsBehind(IEnumerable<Type> types, IServiceCollection services)
    {
        var (found, pending) = (new List<ServiceDescriptor>(), new Queue<Type>(types));
        while (pending.TryDequeue(out var type))
        {
            if (RegistrationOf(type, services) is not { Lifetime: not ServiceLifetime.Singleton } service) continue;
            if (found.Contains(service)) continue;
            found.Add(service);
            foreach (var dependency in DependenciesOf(OriginalOf(service) ?? service)) pending.Enqueue(dependency);
        }

        return found;
    }

    private static IEnumerable<Type> DependenciesOf(ServiceDescriptor service) => service.ImplementationType is { } type
        ? type.GetConstructors().SelectMany(static constructor => constructor.GetParameters(), static (_, input) => input.ParameterType)
        : ResolvedBy(service.ImplementationFactory!.Method, []);

    // Also follows the methods to which the code passes a service provider.
    private static IEnumerable<Type> ResolvedBy(MethodInfo method, HashSet<MethodInfo> visited) => !visited.Add(method)
        ? []
        : ILInstruction.Decode(method).Select(static instruction => instruction.Member).OfType<MethodInfo>()
            .Where(static called => called.GetParameters().Any(static input => input.ParameterType == typeof(IServiceProvider)))
            .SelectMany(called => called.DeclaringType == typeof(ServiceProviderServiceExtensions)
                ? called.GetGenericArguments()
                : ResolvedBy(called, visited));

    // Returns null if the container has to choose among several constructors.
    private static Func<IServiceProvider, object>? FactoryOf(ServiceDescriptor service)
    {
        if (service.ImplementationType is not { } type) return service.ImplementationFactory;
        if (type.GetConstructors().Length != 1) return null;
        var create = ActivatorUtilities.CreateFactory(type, []);
        return scope => create(scope, null);
    }

    private sealed record TrackingFactory(ServiceDescriptor Original, Func<IServiceProvider, object> Inner)
    {
        public object Create(IServiceProvider scope)
        {
            scope.GetService<OpenScopes.Entry>();
            return Inner(scope);
        }
    }
}
