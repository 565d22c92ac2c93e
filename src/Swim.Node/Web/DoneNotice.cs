using System.Globalization;
using Microsoft.AspNetCore.Http;
using Swim.Node.Web.Actions;

namespace Swim.Node.Web;

/// <summary>
/// The confirmation that an action has succeeded. A cookie carries it across the redirect, because anyone could put it in a link.
/// </summary>
internal sealed record DoneNotice(PageAction Action, int Count)
{
    private const string Cookie = "swim-done";

    // Without a path, the browser limits the cookie to the dashboard's directory, whatever prefix a proxy has added.
    private static CookieOptions Options => new() { Path = null, HttpOnly = true, SameSite = SameSiteMode.Lax, IsEssential = true };

    /// <summary>Returns the request's notice, if it has one, and removes it so that it is shown only once.</summary>
    public static DoneNotice? Take(HttpContext http)
    {
        if (http.Request.Cookies[Cookie] is not { } text) return null;
        http.Response.Cookies.Delete(Cookie, Options);
        return text.Split('.') is [var name, var number] && PageAction.Find(name) is { } action
            && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? new(action, count) : null;
    }

    /// <summary>Stores the notice for the page to which the response redirects.</summary>
    public void Store(HttpResponse response) => response.Cookies.Append(
        Cookie, string.Create(CultureInfo.InvariantCulture, $"{Action.Name}.{Count}"), new(Options) { MaxAge = TimeSpan.FromSeconds(30) });
}
