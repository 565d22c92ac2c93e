using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Enqueueing;

namespace Swim.Client;

/// <summary>Passes a dependency injection scope to the <c>OnEnqueue</c> callbacks. Manual: docs/guide/dotnet.md.</summary>
public sealed class EnqueueScope : IDisposable
{
    private static readonly AsyncLocal<EnqueueScope?> Innermost = new();

    private readonly EnqueueScope? _outer = Current;
    private volatile bool _isDisposed;

    private EnqueueScope(IServiceProvider services)
    {
        Services = services;
        Hooks = services.GetService<EnqueueHooks>();
    }

    /// <summary>Gets the innermost open scope. Background work can keep the execution context of one that has been disposed.</summary>
    internal static EnqueueScope? Current
    {
        get
        {
            var scope = Innermost.Value;
            while (scope is { _isDisposed: true }) scope = scope._outer;
            return scope;
        }
    }

    internal IServiceProvider Services { get; }

    /// <summary>Gets the hooks of the application that the services belong to. A process can host several applications.</summary>
    internal EnqueueHooks? Hooks { get; }

    /// <summary>
    /// Uses <paramref name="services"/> for everything that the calling code enqueues until the result is disposed, including in methods
    /// that it awaits. This takes precedence over the scope of an <c>ISwimJobs</c> or a <c>DbContext</c>.
    /// </summary>
    public static EnqueueScope Begin(IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return Innermost.Value = new EnqueueScope(services);
    }

    /// <summary>Restores the enclosing scope, if any. The services are not disposed.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        if (Innermost.Value == this) Innermost.Value = _outer;
    }

    /// <summary>Keeps an attempt from inheriting the scope of the code that started its worker.</summary>
    internal static void Suppress() => Innermost.Value = null;
}
