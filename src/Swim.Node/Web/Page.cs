using System.Globalization;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Node.Http;
using Swim.Node.Web.Actions;
using Swim.Node.Web.Screens;
using Swim.Node.Web.Views;

namespace Swim.Node.Web;

/// <summary>All that one page shows. The views get it as a cascading value, and call nothing themselves.</summary>
/// <param name="Screen">What was asked for.</param>
/// <param name="Visit">Null before the login.</param>
internal sealed record Page(Screen Screen, Visit? Visit)
{
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "form-action 'self'; base-uri 'none'; frame-ancestors 'self'";

    // Not those of the application: it may have components and settings of its own.
    private static readonly ServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();

    public Dialog? Dialog { get; init; }

    /// <summary>light or dark; null for that of the visitor's system.</summary>
    public string? Theme { get; private init; }

    public async Task<string> RenderAsync(HttpRequest request)
    {
        // Until this method returns. Coordinates must not get the decimal comma of an application's culture.
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        var theme = request.Cookies["swim-theme"];
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?>
        {
            [nameof(CascadingValue<>.Value)] = this with { Theme = theme is "light" or "dark" ? theme : null },
            [nameof(CascadingValue<>.IsFixed)] = true,
            [nameof(CascadingValue<>.ChildContent)] = (RenderFragment)(static builder =>
            {
                builder.OpenComponent<Document>(0);
                builder.CloseComponent();
            }),
        });
        using var renderer = new HtmlRenderer(NoServices, NullLoggerFactory.Instance);
        return await renderer.Dispatcher.InvokeAsync(
            async () => (await renderer.RenderComponentAsync<CascadingValue<Page>>(parameters).ConfigureAwait(true)).ToHtmlString())
            .ConfigureAwait(false);
    }

    public async Task WriteAsync(HttpContext http)
    {
        var html = await RenderAsync(http.Request).ConfigureAwait(false);
        http.Response.StatusCode = Dialog?.Status ?? Screen.Status;
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers["Referrer-Policy"] = "same-origin";
        await ProtoJson.WriteAsync(http, "text/html; charset=utf-8", html).ConfigureAwait(false);
    }
}
