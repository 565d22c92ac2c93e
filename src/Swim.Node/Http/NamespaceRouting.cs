using Microsoft.AspNetCore.Http;
using Swim.Node.Configuration;

namespace Swim.Node.Http;

/// <summary>
/// Finds the namespace of an HTTP request by the rules; the first that gives one counts. It grants nothing: the caller's token is
/// checked against it as usual.
/// </summary>
internal sealed class NamespaceRouting(NamespaceRules rules)
{
    private const string Key = "swimNamespace";
    private const string AffinityHeader = "X-Cascade-Affinity";

    public static string? FoundIn(HttpContext context) => context.Items[Key] as string;

    /// <summary>The route with the rules applied, and a copy below each path that carries a namespace.</summary>
    public IEnumerable<HttpRoute> Apply(HttpRoute route)
    {
        if (rules.All.Count == 0 || !route.Pattern.StartsWith("/v1/", StringComparison.Ordinal)) return [route];
        var bases = rules.All.Where(static rule => rule.Kind == "path").Select(static rule => $"/{rule.Value.Trim('/')}".TrimEnd('/'))
            .Distinct();
        return bases.Select(path => $"{path}/{{{Key}}}").Prepend("")
            .Select(prefix => Ruled(route) with { Pattern = prefix + route.Pattern });
    }

    /// <summary>The route with the rules applied, at its own path alone.</summary>
    public HttpRoute Ruled(HttpRoute route) => route with
    {
        Handle = context =>
        {
            context.Items[Key] = rules.All.Select(rule => Find(rule, context.Request, route.Pattern))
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
        "path" => PathSegments.ValueOf(request, $"{{{Key}}}{pattern}", Key),
        "header" => request.Headers[rule.Value.Length == 0 ? AffinityHeader : rule.Value],
        _ => rule.Value,
    };
}
