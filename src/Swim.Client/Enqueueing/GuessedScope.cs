using Microsoft.Extensions.DependencyInjection;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Wraps the service provider that <c>OnEnqueue</c> callbacks get when the caller's real scope is unknown. It records whether a callback
/// resolves anything other than a singleton, because only then can the choice of scope matter.
/// </summary>
internal sealed class GuessedScope(IServiceProvider inner, HashSet<Type> singletons) : IKeyedServiceProvider
{
    /// <summary>Gets the resolved services that another scope might have provided differently.</summary>
    public List<Type> ScopedServices { get; } = [];

    public static HashSet<Type> SingletonsIn(IEnumerable<ServiceDescriptor> services) =>
    [
        .. services.GroupBy(static service => service.ServiceType)
            .Where(static group => group.All(static service => service.Lifetime == ServiceLifetime.Singleton))
            .Select(static group => group.Key),
    ];

    public object? GetService(Type serviceType) => Record(serviceType, inner.GetService(serviceType));

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        Record(serviceType, inner.GetKeyedService(serviceType, serviceKey));

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        Record(serviceType, inner.GetRequiredKeyedService(serviceType, serviceKey))!;

    private object? Record(Type type, object? service)
    {
        var isSingleton = singletons.Contains(type) || (type.IsGenericType && singletons.Contains(type.GetGenericTypeDefinition()));
        if (service is not null && !isSingleton) ScopedServices.Add(type);
        return service;
    }
}
