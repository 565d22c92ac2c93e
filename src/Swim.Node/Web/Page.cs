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

/// <summary>
/// The complete model of one dashboard page, which it renders to HTML. The Razor components receive the model as a cascading value, and
/// make no API calls themselves.
/// </summary>
/// <param name="Screen">The data for the main part of the page.</param>
/// <param name="Visit">The context of the request, or null on the login page.</param>
internal sealed record Page(Screen Screen, Visit? Visit)
{
    private const string ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "form-action 'self'; base-uri 'none'; frame-ancestors 'self'";

    // The hosting application's services aren't used, because it may have its own Razor components and settings.
    private static readonly ServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();

    public Dialog? Dialog { get; init; }

    /// <summary>The color theme, which is "light" or "dark", or null to follow the user's system.</summary>
    public string? Theme { get; private init; }

    public async Task<string> RenderAsync(HttpRequest request)
    {
        // SVG coordinates must not use the decimal comma of an application's culture. The change lasts only until this async method
        // returns.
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
        http.Response.Headers.ContentSecurityPolicy = ContentSecurityPolicy;
        http.Response.Headers["Referrer-Policy"] = "same-origin";
        await ProtoJson.WriteAsync(http, "text/html; charset=utf-8", html).ConfigureAwait(false);
    }
}
