using System.Diagnostics.CodeAnalysis;
using Swim.Application.Tests.Values;

[assembly: SuppressMessage("Style", "IDE0130", Scope = "namespace", Target = "~N:Castle.Proxies", Justification = "It marks a proxy.")]

namespace Castle.Proxies;

/// <summary>Stands in for the subclass that EF Core generates for lazy loading.</summary>
internal sealed class SettableProxy : Settable<int>
{
    public object LazyLoader { get; set; } = new();
}
