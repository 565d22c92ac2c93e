using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Finds the concrete class behind a service type, so that the attributes on that class can be read. Factories and decorators hide the
/// class, so each service is created once, and the result is cached.
/// </summary>
internal sealed class ServiceClassResolver(IServiceScopeFactory? scopes)
{
    // A constructor may enqueue a job for its own class, which must not create that class again.
    [ThreadStatic]
    private static bool _isCreating;

    private readonly ConcurrentDictionary<Type, Type?> _classes = new();
    private readonly ConcurrentBag<Type> _needMiddleware = [];

    /// <summary>
    /// Gets or sets whether services may be created. It is false until the handlers are validated, because the caller may be one of their
    /// constructors.
    /// </summary>
    public bool MayCreate { get; set; } = true;

    /// <summary>Records the class of a service that the startup check has created, so that it needn't be created again.</summary>
    public void Record(Type service, object instance) => _classes[service] = instance.GetType();

    public void RecordClass(Type service, Type implementation) => _classes[service] = implementation;

    /// <summary>
    /// Records a service that can be created only inside an attempt's middleware. The service type then stands in for its class.
    /// </summary>
    public void RecordNeedsMiddleware(Type service)
    {
        _classes[service] = service;
        _needMiddleware.Add(service);
    }

    public Type? FindRecorded(Type service) => _classes.GetValueOrDefault(service);

    /// <summary>
    /// Returns the service's concrete class, and creates the service if necessary. Returns null if it isn't registered or can't be created
    /// yet.
    /// </summary>
    public Type? ClassOf(Type service)
    {
        if (service.IsSealed) return service;
        return _isCreating || !MayCreate || scopes is null ? FindRecorded(service) : _classes.GetOrAdd(service, Create);
    }

    // The caller is synchronous and can't await this. An exception from disposing says nothing about the class.
    private static async Task DisposeScopeAsync(AsyncServiceScope scope) =>
        await scope.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Type? Create(Type service)
    {
        var scope = scopes!.CreateAsyncScope();
        _isCreating = true;
        try
        {
            return scope.ServiceProvider.GetService(service)?.GetType();
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // A constructor may throw anything, for example outside a web request. If exactly one handler class of this type failed in the
            // same way at startup, assume that it is the service's class.
            return _needMiddleware.Where(service.IsAssignableFrom).ToList() is [var only] ? only : typeof(ClassThatCannotBeCreated);
        }
        finally
        {
            _isCreating = false;
            _ = DisposeScopeAsync(scope);
        }
    }

    private sealed class ClassThatCannotBeCreated;
}
