using System.Collections.Frozen;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Http;

namespace Swim.Node.Web;

/// <summary>
/// Serves the dashboard's embedded style sheet, script and icon. Each URL includes a hash of the content, so browsers can cache it
/// indefinitely.
/// </summary>
internal static class AssetFiles
{
    private const string Field = "asset";

    private static readonly FrozenDictionary<string, (string Type, string Text, string Address)> All =
        new[] { ("page.css", "text/css"), ("page.js", "text/javascript"), ("icon.svg", "image/svg+xml") }
            .ToFrozenDictionary(static file => file.Item1, static file => Read(file.Item1, file.Item2), StringComparer.Ordinal);

    public static string AddressOf(string name) => All[name].Address;

    /// <summary>Serves the requested asset, or returns null if the request isn't for an asset.</summary>
    public static Task? TryServe(HttpContext http)
    {
        if (http.Request.Query[Field] is not [{ } name] || !All.TryGetValue(name, out var file)) return null;
        // During an upgrade, the page may come from a node of another version. Only a response with the matching hash may be cached.
        if (http.Request.QueryString.Value == file.Address) http.Response.Headers.CacheControl = "private, max-age=31536000, immutable";
        return ProtoJson.WriteAsync(http, $"{file.Type}; charset=utf-8", file.Text);
    }

    private static (string Type, string Text, string Address) Read(string name, string type)
    {
        using var reader = new StreamReader(typeof(AssetFiles).Assembly.GetManifestResourceStream(name)!);
        var text = reader.ReadToEnd();
        return (type, text, string.Create(CultureInfo.InvariantCulture, $"?{Field}={name}&v={StableHash.Of(text):x}"));
    }
}
