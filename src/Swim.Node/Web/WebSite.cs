using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Web.Actions;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web;

/// <summary>
/// The HTTP endpoint of the dashboard. It has a single path, on which GET renders a page and POST performs an action. For the design, see
/// docs/internals/web-page.md.
/// </summary>
/// <param name="authenticate">Authenticates a request. It returns null if it has already responded with a login form.</param>
internal sealed class WebSite(Func<HttpContext, Task<Visitor?>> authenticate)
{
    private readonly LivePages _live = new();

    /// <summary>
    /// The routes. Their access rules only admit the user, because each API call that a page makes is authorized separately.
    /// </summary>
    public IReadOnlyList<HttpRoute> Routes =>
    [
        new(new(HttpMethods.Get, "/", ""), new("GetPage", Audience.Visitors), http => AssetFiles.TryServe(http) ?? HandleGetAsync(http)),
        new(new(HttpMethods.Post, "/", ""), new("UsePage", Audience.Visitors, Role.Read), HandlePostAsync),
    ];

    // The routing rules of --http-namespace apply to the dashboard in the same way as to the API.
    private static PageAddress AddressOf(HttpContext http)
    {
        var address = PageAddress.Of(http.Request.Query);
        if (NamespaceRouting.NamespaceOf(http) is not { } routedNamespace) return address;
        return address["namespace"] is "" || address["namespace"] == routedNamespace
            ? address.With("namespace", routedNamespace)
            : throw new HttpRefusal(
                StatusCodes.Status400BadRequest, "INVALID_ARGUMENT", $"The only namespace here is '{routedNamespace}'.");
    }

    private async Task HandleGetAsync(HttpContext http)
    {
        if (await authenticate(http).ConfigureAwait(false) is not { } visitor) return;
        var address = AddressOf(http);
        if (EventStream.IsRequested(http.Request))
        {
            await _live.FollowAsync(http, visitor, address.WithoutDialog).ConfigureAwait(false);
            return;
        }

        var visit = await Visit.BeginAsync(http.Request, visitor, address).ConfigureAwait(false);
        visit.Done = DoneNotice.Take(http);
        var screen = await Screen.LoadAsync(visit).ConfigureAwait(false);
        var dialog = await DialogBuilder.BuildAsync(visit, screen).ConfigureAwait(false);
        await new Page(screen, visit) { Dialog = dialog }.WriteAsync(http).ConfigureAwait(false);
    }

    private async Task HandlePostAsync(HttpContext http)
    {
        if (await authenticate(http).ConfigureAwait(false) is not { } visitor) return;
        var form = await PostedForm.ReadAsync(http).ConfigureAwait(false);
        var visit = await Visit.BeginAsync(http.Request, visitor, AddressOf(http)).ConfigureAwait(false);
        // All actions share one route, so only the form can tell the audit trail what a rejected action was meant to do.
        http.Features.Get<ApiCall>()?.Describe(visit.Namespace, string.Join(' ', [form["action"], .. form.Targets]));
        var (next, page) = visit.Address["view"] == "submit"
            ? await SubmitScreen.HandlePostAsync(visit, form).ConfigureAwait(false)
            : await ActionExecutor.RunAsync(visit, form).ConfigureAwait(false);
        visit.Done?.Store(http.Response);
        if (page is not null) await page.WriteAsync(http).ConfigureAwait(false);
        else (http.Response.StatusCode, http.Response.Headers.Location) = (StatusCodes.Status303SeeOther, $"{next}");
    }
}
