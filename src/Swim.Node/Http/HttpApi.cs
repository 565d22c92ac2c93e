using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Swim.Node.Grpc;
using Swim.Node.Hosting;

namespace Swim.Node.Http;

/// <summary>The HTTP port: the API as JSON, what orchestrators of containers and scrapers of metrics ask for, and its own description.</summary>
internal sealed class HttpApi
{
    private const string PlainText = "text/plain; charset=utf-8";
    private readonly Task<NodeParts> _parts;

    /// <summary>A face of the node that <paramref name="parts"/> will be, with its metrics.</summary>
    public HttpApi(Task<NodeParts> parts, Readiness readiness, HttpRoute metrics)
    {
        _parts = parts;
        Routes =
        [
            .. new WorkflowRoutes(parts).All(),
            Probe("/livez", "GetLive", "Returns ok while the process responds and none of its loops stands still.", IsLive),
            Probe("/readyz", "GetReady", "Returns ok while the node has joined its cluster, its clock is correct and its disk is not full.", () => readiness.IsReady),
            Probe("/startupz", "GetStarted", "Returns ok once the node has read its log and opened its ports.", () => _parts.IsCompletedSuccessfully),
            metrics,
            Description(),
        ];
    }

    /// <summary>Everything there is on the port.</summary>
    public IReadOnlyList<HttpRoute> Routes { get; }

    /// <summary>Serves the routes.</summary>
    public void Map(WebApplication web, NamespaceRules rules) => Map(web, Routes.SelectMany(rules.Apply));

    /// <summary>Under their names, by which the gate knows them.</summary>
    public static void Map(WebApplication web, IEnumerable<HttpRoute> routes)
    {
        foreach (var route in routes) web.MapMethods(route.Pattern, MethodsOf(route), Guarded(route)).WithDisplayName(route.Name);
    }

    /// <summary>What stands before <paramref name="route"/> in the request's path: nothing on the node's own port.</summary>
    public static string BaseOf(HttpRequest request, string route) =>
        (request.PathBase + request.Path).ToString().TrimEnd('/')[..^route.Length];

    public static string[] MethodsOf(HttpRoute route) => route.Method == HttpMethods.Get ? [HttpMethods.Get, HttpMethods.Head] : [route.Method];

    // A page of another origin may not act through the browser of somebody who can reach the node.
    public static RequestDelegate Guarded(HttpRoute route) => context =>
    {
        var isForeign = route.Method != HttpMethods.Get && context.Request.Headers.Origin is { Count: > 0 } origin && !IsOwn(origin, context.Request.Host);
        if (isForeign)
            throw new HttpRefusal(StatusCodes.Status403Forbidden, "PERMISSION_DENIED",
                "Web pages of another origin cannot change anything here. A proxy in between must pass the Host header on.");
        return route.Handle(context);
    };

    private static bool IsOwn(StringValues origin, HostString host) =>
        origin is [var text] && Uri.TryCreate(text, UriKind.Absolute, out var page) && page.Authority.Equals(host.Value, StringComparison.OrdinalIgnoreCase);

    private static HttpRoute Probe(string pattern, string name, string summary, Func<bool> holds) => new(HttpMethods.Get, pattern, name, summary)
    {
        ContentType = PlainText,
        Refusals = [StatusCodes.Status503ServiceUnavailable],
        Handle = context =>
        {
            var isSo = holds();
            context.Response.StatusCode = isSo ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
            if (!isSo) context.Response.Headers[HeaderNames.RetryAfter] = "1";
            return ProtoJson.WriteAsync(context, PlainText, isSo ? "ok\n" : "Not ready. 'swim status' shows why.\n");
        },
    };

    private bool IsLive() => !_parts.IsCompletedSuccessfully || _parts.Result.Watchdog.Stall is null;

    private HttpRoute Description()
    {
        var text = new Lazy<string>(() => OpenApi.Write(Routes));
        return new HttpRoute(HttpMethods.Get, "/openapi.json", "GetDescription", "This description.")
        {
            Handle = context => ProtoJson.WriteAsync(context, ProtoJson.ContentType, text.Value),
        };
    }
}
