using Microsoft.AspNetCore.Http;
using Swim.Node.Configuration;

namespace Swim.Node.Http;

/// <summary>
/// Determines the namespace of an HTTP request from the rules of <c>--http-namespace</c>. The first rule that yields a namespace wins. This
/// grants no access: the caller's token is checked against that namespace as usual.
/// </summary>
internal sealed class NamespaceRouting(NamespaceRules rules)
{
    private const string NamespaceKey = "swimNamespace";
    private const string AffinityHeader = "X-Cascade-Affinity";

    /// <summary>Returns the namespace that the rules selected for a request, or null if they selected none.</summary>
    public static string? NamespaceOf(HttpContext context) => context.Items[NamespaceKey] as string;

    /// <summary>Returns the route with the rules applied, plus a copy under each path prefix that contains a namespace.</summary>
    public IEnumerable<HttpRoute> Apply(HttpRoute route)
    {
        if (rules.All.Count == 0 || !route.Pattern.StartsWith("/v1/", StringComparison.Ordinal)) return [route];
        var basePaths = rules.All.Where(static rule => rule.Kind == "path").Select(static rule => $"/{rule.Value.Trim('/')}".TrimEnd('/'))
            .Distinct();
        return basePaths.Select(path => $"{path}/{{{NamespaceKey}}}").Prepend("")
            .Select(prefix => WithRules(route) with { Pattern = prefix + route.Pattern });
    }

    /// <summary>Returns the route with the rules applied, without adding any prefixed copies.</summary>
    public HttpRoute WithRules(HttpRoute route) => route with
    {
        Handle = context =>
        {
            context.Items[NamespaceKey] = rules.All.Select(rule => Find(rule, context.Request, route.Pattern))
                .FirstOrDefault(static name => name is [_, ..]);
            return route.Handle(context);
        },
    };

    private static string? Find((string Kind, string Value) rule, HttpRequest request, string pattern) => rule.Kind switch
    {
        "host" => request.Host.Host.TrimEnd('.').ToLowerInvariant() is var host
            && host.EndsWith("." + rule.Value, StringComparison.OrdinalIgnoreCase)
            ? host[..^(rule.Value.Length + 1)].Split('.')[^1]
            : null,
        "path" => PathSegments.ValueOf(request, $"{{{NamespaceKey}}}{pattern}", NamespaceKey),
        "header" => request.Headers[rule.Value.Length == 0 ? AffinityHeader : rule.Value],
        _ => rule.Value,
    };
}
