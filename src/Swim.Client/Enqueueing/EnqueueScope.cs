using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Enqueueing;

namespace Swim.Client;

/// <summary>Specifies the dependency injection scope that <c>OnEnqueue</c> callbacks receive.</summary>
/// <remarks>
/// Use this class when you create a scope yourself and enqueue through <see cref="SwimClient"/>, which is a singleton and can't tell which
/// scope is calling. See docs/guide/middleware.md.
/// </remarks>
/// <example>
/// <code>
/// await using var scope = app.Services.CreateAsyncScope();
/// using (EnqueueScope.Begin(scope.ServiceProvider))
/// {
///     await swim.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
/// }
/// </code>
/// </example>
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

    /// <summary>
    /// Gets the innermost scope that isn't disposed. Background work can keep an execution context that refers to a disposed scope.
    /// </summary>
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

    /// <summary>Begins a block in which <c>OnEnqueue</c> callbacks receive the specified services.</summary>
    /// <remarks>
    /// The block includes methods that you await inside it. It overrides the scope from which an <c>ISwimJobs</c> or <c>DbContext</c> was
    /// resolved.
    /// </remarks>
    /// <param name="services">The service provider to pass to the callbacks.</param>
    /// <returns>An object that ends the block when it is disposed.</returns>
    public static EnqueueScope Begin(IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return Innermost.Value = new EnqueueScope(services);
    }

    /// <summary>
    /// Ends the block and restores the enclosing <see cref="EnqueueScope"/>, if any. The service provider isn't disposed.
    /// </summary>
    public void Dispose()
    {
        _isDisposed = true;
        if (Innermost.Value == this) Innermost.Value = _outer;
    }

    /// <summary>Keeps an attempt from inheriting the scope of the code that started its worker.</summary>
    internal static void Suppress() => Innermost.Value = null;
}
