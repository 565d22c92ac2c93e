using Microsoft.AspNetCore.Http;

namespace Swim.Node.Http;

/// <summary>
/// Finds the namespace of an HTTP request by the rules of <c>--http-namespace</c>; the first that gives one counts. It grants nothing:
/// the caller's token is checked against it as usual.
/// </summary>
internal sealed class NamespaceRules(string? setting)
{
    private const string Key = "swimNamespace";
    private const string AffinityHeader = "X-Cascade-Affinity";

    private readonly (string Kind, string Value)[] _rules =
    [
        .. (setting ?? "").Split([',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(static rule => rule.Split(':', 2, StringSplitOptions.TrimEntries))
            .Select(static parts => (parts[0].ToLowerInvariant(), parts.ElementAtOrDefault(1) ?? "")),
    ];

    public IEnumerable<string> Faults => _rules.Where(static rule => !IsValid(rule.Kind, rule.Value)).Select(static rule =>
        $"--http-namespace '{rule.Kind}:{rule.Value}' is not a rule: write host:DOMAIN, path[:/BASE], header[:NAME] or fixed:NAMESPACE.");

    /// <summary>The host names that carry a namespace.</summary>
    public IEnumerable<string> Hosts => _rules.Where(static rule => rule.Kind == "host").Select(static rule => "*." + rule.Value);

    public static string? FoundIn(HttpContext context) => context.Items[Key] as string;

    /// <summary>The route with the rules applied, and a copy below each path that carries a namespace.</summary>
    public IEnumerable<HttpRoute> Apply(HttpRoute route)
    {
        if (_rules.Length == 0 || !route.Pattern.StartsWith("/v1/", StringComparison.Ordinal)) return [route];
        var bases = _rules.Where(static rule => rule.Kind == "path").Select(static rule => $"/{rule.Value.Trim('/')}".TrimEnd('/'))
            .Distinct();
        return bases.Select(path => $"{path}/{{{Key}}}").Prepend("").Select(prefix => route with
        {
            Pattern = prefix + route.Pattern,
            Handle = context =>
            {
                context.Items[Key] = _rules.Select(rule => Find(rule, context.Request)).FirstOrDefault(static name => name is [_, ..]);
                return route.Handle(context);
            },
        });
    }

    private static bool IsValid(string kind, string value) => kind switch
    {
        "host" => Uri.CheckHostName(value) == UriHostNameType.Dns,
        "path" or "header" => value.All(static unit => char.IsAsciiLetterOrDigit(unit) || unit is '/' or '-' or '_')
            && !value.Contains("//", StringComparison.Ordinal),
        _ => kind == "fixed" && value.Length > 0,
    };

    private static string? Find((string Kind, string Value) rule, HttpRequest request) => rule.Kind switch
    {
        "host" => request.Host.Host.TrimEnd('.').ToLowerInvariant() is var host
            && host.EndsWith("." + rule.Value, StringComparison.OrdinalIgnoreCase)
            ? host[..^(rule.Value.Length + 1)].Split('.')[^1]
            : null,
        "path" => request.RouteValues[Key] as string,
        "header" => request.Headers[rule.Value.Length == 0 ? AffinityHeader : rule.Value],
        _ => rule.Value,
    };
}
