namespace Swim.Node.Configuration;

/// <summary>
/// Parses the rules of <c>--http-namespace</c>, which specify the part of an HTTP request that selects its namespace: the host name, the
/// path or a header. A rule can also specify a fixed namespace.
/// </summary>
internal sealed class NamespaceRules(string? setting)
{
    public IReadOnlyList<(string Kind, string Value)> All { get; } =
    [
        .. (setting ?? "").Split([',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(static rule => rule.Split(':', 2, StringSplitOptions.TrimEntries))
            .Select(static parts => (parts[0].ToLowerInvariant(), parts.ElementAtOrDefault(1) ?? "")),
    ];

    public IEnumerable<string> Errors => All.Where(static rule => !IsValid(rule.Kind, rule.Value)).Select(static rule =>
        $"--http-namespace '{rule.Kind}:{rule.Value}' is not a rule: write host:DOMAIN, path[:/BASE], header[:NAME] or fixed:NAMESPACE.");

    /// <summary>The wildcard patterns of the host names that select a namespace.</summary>
    public IEnumerable<string> Hosts => All.Where(static rule => rule.Kind == "host").Select(static rule => "*." + rule.Value);

    private static bool IsValid(string kind, string value) => kind switch
    {
        "host" => Uri.CheckHostName(value) == UriHostNameType.Dns,
        "path" or "header" => value.All(static character => char.IsAsciiLetterOrDigit(character) || character is '/' or '-' or '_')
            && !value.Contains("//", StringComparison.Ordinal),
        _ => kind == "fixed" && value.Length > 0,
    };
}
