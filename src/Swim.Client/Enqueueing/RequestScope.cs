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
    private static readonly Type? AccessorInterface =
        Type.GetType("Microsoft.AspNetCore.Http.IHttpContextAccessor, Microsoft.AspNetCore.Http.Abstractions");

    private static readonly Type? AccessorClass = Type.GetType("Microsoft.AspNetCore.Http.HttpContextAccessor, Microsoft.AspNetCore.Http");
    private static readonly PropertyInfo? HttpContextProperty = AccessorInterface?.GetProperty("HttpContext");
    private static readonly PropertyInfo? RequestServicesProperty = HttpContextProperty?.PropertyType.GetProperty("RequestServices");

    /// <summary>
    /// Registers <c>IHttpContextAccessor</c>, as <c>AddHttpContextAccessor</c> does, if the application has ASP.NET Core.
    /// </summary>
    public static void AddTo(IServiceCollection services)
    {
        if (AccessorInterface is not null && AccessorClass is not null) services.TryAddSingleton(AccessorInterface, AccessorClass);
    }

    /// <summary>Returns the services of the current request, or null outside a request.</summary>
    public static IServiceProvider? Find(IServiceProvider root) =>
        AccessorInterface is not null && root.GetService(AccessorInterface) is { } accessor
            && HttpContextProperty?.GetValue(accessor) is { } request
            ? RequestServicesProperty?.GetValue(request) as IServiceProvider
            : null;
}
