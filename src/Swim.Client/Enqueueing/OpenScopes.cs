using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Lists the scopes that the application has created itself, and in which it has used a service that <c>OnEnqueue</c> reads. A call through
/// the singleton <c>SwimClient</c> may come from any of them. They are grouped by their outer scope, which is that of the web request or
/// job that created them, or the root provider. All references are weak, because an application may never dispose a scope.
/// </summary>
internal sealed class OpenScopes
{
    private readonly ConditionalWeakTable<IServiceProvider, ConditionalWeakTable<IServiceProvider, object?>> _byOuterScope = [];

    /// <summary>Keeps one of Swim's own scopes off the list, because the application's code doesn't enqueue from it.</summary>
    public static void Exclude(IServiceProvider scope) => scope.GetService<Entry>()?.Dispose();

    public Entry Add(IServiceProvider scope, IServiceProvider outerScope)
    {
        var scopes = _byOuterScope.GetOrCreateValue(outerScope);
        scopes.AddOrUpdate(scope, null);
        return new(scopes, scope);
    }

    public List<IServiceProvider> Within(IServiceProvider outerScope) =>
        _byOuterScope.TryGetValue(outerScope, out var scopes) ? [.. scopes.Select(static entry => entry.Key)] : [];

    /// <summary>A scoped service that keeps its scope on the list until the scope is disposed.</summary>
    internal sealed class Entry(ConditionalWeakTable<IServiceProvider, object?>? scopes, IServiceProvider scope) : IDisposable
    {
        public void Dispose() => scopes?.Remove(scope);
    }
}
