using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;

namespace Swim.Browser.Tests;

/// <summary>An open page under <c>MapSwim</c>, after the application's login has expired.</summary>
[Collection(nameof(Chromium))]
public sealed class ExpiredLoginTests(Chromium chromium)
{
    private volatile int _rejection;

    [BrowserFact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_page_asks_the_user_to_sign_in_again_instead_of_blaming_the_node()
    {
        await using var app = await TestApp.NodeAsync(static _ => { }, web =>
        {
            web.Use(RejectAsync);
            web.MapSwim().AllowAnonymous();
        });
        await using var tab = await chromium.OpenAsync($"{app.Web.Urls.Single()}/swim");
        foreach (var (status, shown, hidden) in new[]
        {
            (302, "#signed-out", "#offline"), (401, "#signed-out", "#offline"), (502, "#offline", "#signed-out"),
        })
        {
            // Freezing and continuing makes the page reconnect.
            await tab.Button("Freeze").ClickAsync();
            _rejection = status;
            await tab.Button("Freeze").ClickAsync();
            await Expect(tab[shown]).ToBeVisibleAsync();
            await Expect(tab[hidden]).ToBeHiddenAsync();
            _rejection = 0;
            if (status != 502) await tab.Link("Sign in again").ClickAsync();
            await Expect(tab[shown]).ToBeHiddenAsync();
            await tab.Page.WaitForLoadStateAsync();
        }
    }

    private Task RejectAsync(HttpContext http, RequestDelegate next)
    {
        var status = _rejection;
        if (http.Request.Query.ContainsKey("sign-in")) return http.Response.WriteAsync("Sign in");
        if (status == 0) return next(http);
        (http.Response.StatusCode, http.Response.Headers.Location) = (status, "?sign-in");
        return Task.CompletedTask;
    }
}
