using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Finds the service provider of the current web request, for <c>OnEnqueue</c> callbacks. It uses reflection, because this package must
/// work without ASP.NET Core.
/// </summary>
internal static class RequestScope
{
    private static readonly Type? Contract =
        Type.GetType("Microsoft.AspNetCore.Http.IHttpContextAccessor, Microsoft.AspNetCore.Http.Abstractions");

    private static readonly Type? Accessor = Type.GetType("Microsoft.AspNetCore.Http.HttpContextAccessor, Microsoft.AspNetCore.Http");
    private static readonly PropertyInfo? Context = Contract?.GetProperty("HttpContext");
    private static readonly PropertyInfo? Services = Context?.PropertyType.GetProperty("RequestServices");

    /// <summary>
    /// Registers <c>IHttpContextAccessor</c>, as <c>AddHttpContextAccessor</c> does, if the application has ASP.NET Core.
    /// </summary>
    public static void AddTo(IServiceCollection services)
    {
        if (Contract is not null && Accessor is not null) services.TryAddSingleton(Contract, Accessor);
    }

    /// <summary>Returns the services of the current request, or null outside a request.</summary>
    public static IServiceProvider? Find(IServiceProvider root) =>
        Contract is not null && root.GetService(Contract) is { } accessor && Context?.GetValue(accessor) is { } request
            ? Services?.GetValue(request) as IServiceProvider
            : null;
}
