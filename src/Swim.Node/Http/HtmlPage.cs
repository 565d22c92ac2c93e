using Microsoft.AspNetCore.Http;

namespace Swim.Node.Http;

/// <summary>The frame of every page. It allows no scripts.</summary>
internal static class HtmlPage
{
    public static Task WriteAsync(HttpContext context, string body)
    {
        context.Response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'";
        return ProtoJson.WriteAsync(context, "text/html; charset=utf-8", $$"""
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
            <title>Swim Orchestrator</title>
            <style>body { font: 15px system-ui; margin: 2em } th, td { text-align: left; padding: .2em 2em .2em 0 }</style>
            <h1>Swim Orchestrator</h1>
            {{body}}
            </html>
            """);
    }
}
