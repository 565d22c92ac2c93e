using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Enqueueing;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Remembers which dependency injection scope each context was resolved from, so that enqueueing can use that scope's services. EF Core
/// records the scope only in the context's options, which pools and factories share among all scopes.
/// </summary>
internal static class ContextScopes
{
    private const string PoolNamespace = "Microsoft.EntityFrameworkCore.Internal";

    private static readonly ConditionalWeakTable<DbContext, Owner> Owners = [];

    /// <summary>Returns null if the scope is unknown. The ID of a pooled context changes each time that it is rented.</summary>
    public static IServiceProvider? Find(DbContext db) =>
        Owners.TryGetValue(db, out var owner) && owner.Id == db.ContextId && owner.Scope.TryGetTarget(out var scope) ? scope : null;

    /// <summary>Wraps the existing scoped registrations of the context, and prepares for a later <c>AddDbContextPool</c>.</summary>
    public static void Track<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        var hasScopedOptions =
            services.LastOrDefault(static service => service.ServiceType == typeof(DbContextOptions<TContext>))?.Lifetime
            == ServiceLifetime.Scoped;
        for (var index = 0; index < services.Count; index++)
        {
            var service = services[index];
            if (service.ServiceType != typeof(TContext) || service.IsKeyedService) continue;
            if (service.Lifetime != ServiceLifetime.Singleton && FactoryOf(service, hasScopedOptions) is { } create)
                services[index] = CallbackServices.WithFactory(service, scope => Remember(create(scope), scope));
        }

        TrackPool(services, typeof(TContext));
    }

    // Returns null to leave the registration unchanged. That is the case if the context gets scoped options, which already identify the
    // scope, or if the container has to choose among several constructors.
    private static Func<IServiceProvider, object>? FactoryOf(ServiceDescriptor service, bool hasScopedOptions)
    {
        if (service.ImplementationType is not { } type) return service.ImplementationFactory;
        if (type.GetConstructors() is not [var only]) return null;
        var takesOptions = only.GetParameters().Any(static parameter => parameter.ParameterType.IsAssignableTo(typeof(DbContextOptions)));
        return hasScopedOptions && takesOptions ? null : scope => ActivatorUtilities.CreateInstance(scope, type);
    }

    // A scope rents its pooled context through a lease service, which AddDbContextPool registers only if it is missing. The lease is an
    // internal API, so it is looked up by name. If EF Core changes it, the scope is unknown, as it is for a factory.
    private static void TrackPool(IServiceCollection services, Type context)
    {
        var leaseInterface = typeof(DbContext).Assembly.GetType($"{PoolNamespace}.IScopedDbContextLease`1")?.MakeGenericType(context);
        var type = typeof(DbContext).Assembly.GetType($"{PoolNamespace}.ScopedDbContextLease`1")?.MakeGenericType(context);
        if (type is null || leaseInterface?.GetProperty("Context") is not { } contextProperty) return;
        services.AddScoped(leaseInterface, scope =>
        {
            var lease = ActivatorUtilities.CreateInstance(scope, type);
            Remember(contextProperty.GetValue(lease)!, scope);
            return lease;
        });
    }

    private static object Remember(object context, IServiceProvider scope)
    {
        if (context is DbContext db && Find(db) != scope) Owners.AddOrUpdate(db, new Owner(db.ContextId, new(scope)));
        return context;
    }

    // The reference is weak, so that an idle context in a pool doesn't keep the services of its last request alive.
    private sealed record Owner(DbContextId Id, WeakReference<IServiceProvider> Scope);
}
