using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Client.Enqueueing;

/// <summary>Finds the services of the current web request. It uses reflection, since this package must work without ASP.NET Core.</summary>
internal static class RequestScope
{
    private static readonly Type? Contract =
        Type.GetType("Microsoft.AspNetCore.Http.IHttpContextAccessor, Microsoft.AspNetCore.Http.Abstractions");

    private static readonly Type? Accessor = Type.GetType("Microsoft.AspNetCore.Http.HttpContextAccessor, Microsoft.AspNetCore.Http");
    private static readonly PropertyInfo? Context = Contract?.GetProperty("HttpContext");
    private static readonly PropertyInfo? Services = Context?.PropertyType.GetProperty("RequestServices");

    /// <summary>Does what <c>AddHttpContextAccessor</c> does, in a program that has ASP.NET Core.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (Contract is not null && Accessor is not null) services.TryAddSingleton(Contract, Accessor);
    }

    /// <summary>Returns null outside of a request.</summary>
    public static IServiceProvider? Find(IServiceProvider root) =>
        Contract is not null && root.GetService(Contract) is { } accessor && Context?.GetValue(accessor) is { } request
            ? Services?.GetValue(request) as IServiceProvider
            : null;
}
