using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Node.Http;

/// <summary>
/// Reads names from a request's path. ASP.NET Core decodes every escape except %2F, so the names <c>a/b</c> and <c>a%2Fb</c> have the same
/// route value, and only the raw path tells them apart. Segments are counted from the end, because a proxy may change the prefix.
/// </summary>
internal static class PathSegments
{
    /// <summary>Returns the decoded route value, or null if <paramref name="pattern"/>, which ends the route, has no such value.</summary>
    public static string? ValueOf(HttpRequest request, string pattern, string name)
    {
        var segments = pattern.Split('/');
        var index = Array.IndexOf(segments, $"{{{name}}}");
        return index >= 0 && request.RouteValues[name] is string value ? Decode(request, value, segments.Length - index) : null;
    }

    /// <summary>Returns the whole path, escaped so that a request for it has the same route values.</summary>
    public static string Escaped(HttpRequest request)
    {
        var segments = Split((request.PathBase + request.Path).Value ?? "");
        var escaped = segments.Select((segment, index) => segment.Contains('%', StringComparison.Ordinal)
            ? Uri.EscapeDataString(Decode(request, segment, segments.Length - index))
            : segment);
        return new PathString(string.Join('/', escaped)).ToUriComponent();
    }

    private static string Decode(HttpRequest request, string segment, int fromEnd)
    {
        var decoded = DecodeSlashes(segment);
        if (decoded == segment) return segment;
        var raw = Split((request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "").Split('?', 2)[0]);
        var sent = fromEnd <= raw.Length ? Uri.UnescapeDataString(raw[^fromEnd]) : "";
        // The raw path and the route value differ if middleware has rewritten the path.
        return DecodeSlashes(sent) == decoded ? sent : decoded;
    }

    private static string[] Split(string path) => path.TrimEnd('/').Split('/');

    private static string DecodeSlashes(string text) => text.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
}
