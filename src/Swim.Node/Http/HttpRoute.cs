using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Primitives;
using Swim.Node.Calls;

namespace Swim.Node.Http;

/// <summary>An operation, who may call it, and what answers it. It is served and described from one record, so the two agree.</summary>
internal sealed record HttpRoute : HttpOperation
{
    public HttpRoute(HttpOperation operation, MethodRule rule, RequestDelegate handle) : base(operation) => (Rule, Handle) = (rule, handle);

    public MethodRule Rule { get; }

    public RequestDelegate Handle { get; init; }

    public string[] Methods => Method == HttpMethods.Get ? [HttpMethods.Get, HttpMethods.Head] : [Method];

    /// <summary>What stands before <paramref name="route"/> in the request's path: nothing on the node's own port.</summary>
    public static string BaseOf(HttpRequest request, string route) => PathSegments.Escaped(request)[..^route.Length];

    /// <summary>Serves it on the node's own port, where the gate finds the rule at the endpoint.</summary>
    public void Map(IEndpointRouteBuilder web) =>
        web.MapMethods(Pattern, Methods, ServeAsync).WithDisplayName(Rule.Name).WithMetadata(Rule);

    /// <summary>A page of another origin may not act through the browser of somebody who can reach the node.</summary>
    public Task ServeAsync(HttpContext context)
    {
        if (Method != HttpMethods.Get && context.Request.Headers.Origin is { Count: > 0 } origin && !IsOwn(origin, context.Request))
            throw new HttpRefusal(StatusCodes.Status403Forbidden, "PERMISSION_DENIED",
                "Web pages of another origin cannot change anything here. A proxy in between must pass the Host header on.");
        return Handle(context);
    }

    // Browsers say so themselves on https and localhost, and no page can set that header. It holds whatever a proxy makes of the host.
    private static bool IsOwn(StringValues origin, HttpRequest request) => request.Headers["Sec-Fetch-Site"] is ["same-origin"]
        || (origin is [var text] && Uri.TryCreate(text, UriKind.Absolute, out var page)
            && page.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase));
}
