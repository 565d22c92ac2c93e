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
            if (IsTracked(service)) continue;
            var create = service.ImplementationFactory ?? (scope => ActivatorUtilities.CreateInstance(scope, service.ImplementationType!));
            services[services.IndexOf(service)] = new(service.ServiceType, new TrackingFactory(service, create).Create, service.Lifetime);
        }
    }

    /// <summary>Returns a registration that replaces another with a different factory, and is tracked if the other one was.</summary>
    public static ServiceDescriptor WithFactory(ServiceDescriptor service, Func<IServiceProvider, object> create) => new(
        service.ServiceType, OriginalOf(service) is { } original ? new TrackingFactory(original, create).Create : create, service.Lifetime);

    /// <summary>Returns true if no scope can have its own state for this service without being reported.</summary>
    public static bool IsTracked(IServiceCollection services, Type type) =>
        RegistrationOf(type, services) is not null
        && RegistrationsBehind([type], services).TrueForAll(IsTracked);

    // A transient service has no state of its own in a scope, and a singleton may resolve it from the root provider.
    private static bool IsTracked(ServiceDescriptor service) =>
        service.Lifetime == ServiceLifetime.Transient || OriginalOf(service) is not null;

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

    private sealed record TrackingFactory(ServiceDescriptor Original, Func<IServiceProvider, object> Inner)
    {
        public object Create(IServiceProvider scope)
        {
            scope.GetService<OpenScopes.Entry>();
            return Inner(scope);
        }
    }
}
