using System.Net;
using Swim.Client.Security;
using Swim.Core.Contract;
using Swim.Node.Web;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class LogoutTests
{
    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Logging_out_ends_one_session_on_every_node_and_revoking_the_token_ends_all()
    {
        await using var cluster = await StartAsync(2);
        var token = Unsigned("read");
        var (browser, cookie) = await LogInAsync(cluster, token);
        var (_, second) = await LogInAsync(cluster, token);
        var copy = WithCookie(cluster, cookie, node: 1);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(copy));
        var window = WithCookie(cluster, cookie, node: 1);
        window.DefaultRequestHeaders.Accept.ParseAdd("text/event-stream");
        using var events = new StreamReader(await window.GetStreamAsync("/"));

        Assert.Equal(HttpStatusCode.SeeOther, (await browser.PostAsync("/logout", null)).StatusCode);

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(WithCookie(cluster, cookie)));
        await Assert.ThrowsAnyAsync<IOException>(() => events.ReadToEndAsync().WaitAsync(AtMost));
        Assert.StartsWith("event: ended", await window.GetStringAsync("/"));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(copy));

        await cluster.StopNodeAsync(0);
        await cluster.StartNodeAsync(0);
        await cluster.UntilWholeAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(WithCookie(cluster, cookie)));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(WithCookie(cluster, second)));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(cluster.Http(First.Sign(token))));

        await cluster.Client(Token()).RevokeTokenAsync(token.IdText);
        await UntilAsync(() => cluster[0].Parts.State.RevokedTokens.Contains(token.Id));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(WithCookie(cluster, second)));
    }

    [Fact]
    public async Task A_session_and_a_token_cannot_stand_in_for_each_other()
    {
        await using var cluster = await StartAsync(1);
        var (_, cookie) = await LogInAsync(cluster, Unsigned("read"));

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(cluster.Http(cookie)));
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync(cluster.Http(), "/login", ("token", cookie))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(WithCookie(cluster, Token())));
        Assert.Null(ClusterToken.Read(cookie.Replace(ClusterToken.SessionPrefix, ClusterToken.UserPrefix)));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_logout_that_cannot_be_stored_says_so()
    {
        await using var cluster = await StartAsync(1);
        var (token, node) = (Unsigned("read"), cluster[0].Parts);
        var earlier = Enumerable.Range(0, LoginSessions.LogoutsPerTokenMax + 10)
            .Select(_ => LoginSessions.Begin(token, DateTimeOffset.UtcNow).Session!.Value);
        foreach (var sessions in earlier.Chunk(200))
            await Task.WhenAll(sessions.Select(session => node.SendAsync(new RevokeTokenCommand(session), default)));
        await UntilAsync(() => node.State.RevokedTokens.Count >= LoginSessions.LogoutsPerTokenMax);
        var (browser, _) = await LogInAsync(cluster, token);

        using var response = await browser.PostAsync("/logout", null);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        var page = await response.Content.ReadAsStringAsync();
        Assert.Matches($"a copy of its cookie may work until.*swim token revoke {token.IdText}", page);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(browser));
        var (otherUser, _) = await LogInAsync(cluster, Unsigned("read"));
        Assert.Equal(HttpStatusCode.SeeOther, (await otherUser.PostAsync("/logout", null)).StatusCode);
    }

    [Fact]
    public void Logouts_leave_space_for_revoking_tokens()
    {
        var revoked = Enumerable.Range(1, LoginSessions.RevocationsMax - 1).Select(static id => (ulong)id).ToHashSet();
        Assert.Null(LoginSessions.FindExceededLimit(revoked, ulong.MaxValue));
        revoked.Add(0);
        Assert.Contains("no more space", LoginSessions.FindExceededLimit(revoked, ulong.MaxValue));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_rejected_form_gets_a_page_and_only_a_real_action_is_confirmed()
    {
        await using var cluster = await StartAsync(1);
        var run = await cluster.Client(Token()).StartAsync("tasks: [{ id: a, wait_for: { event: go } }]");
        var (reader, _) = await LogInAsync(cluster, Unsigned("read"));
        var (browser, _) = await LogInAsync(cluster, Unsigned("submit"));
        (string, string)[] cancel = [("action", "cancel"), ("target", run.Id)];

        await AssertPageAsync(PostAsync(cluster.Http(), "/", cancel), HttpStatusCode.Unauthorized, "Nothing was changed");
        await AssertPageAsync(PostAsync(cluster.Http(), "/login", ("token", new string('a', 5_000))), (HttpStatusCode)413, "too long");
        await AssertPageAsync(
            PostAsync(reader, "/?view=submit", ("document", $"{Echo} # {new string('a', 50_000)}")), HttpStatusCode.OK, "1 task in");

        Assert.DoesNotContain("done for", await browser.GetStringAsync("/?done=remove-member&count=3"));
        Assert.Equal(HttpStatusCode.SeeOther, (await PostAsync(browser, "/", cancel)).StatusCode);
        Assert.Contains("Cancel: done for 1", await browser.GetStringAsync("/"));
        Assert.DoesNotContain("done for", await browser.GetStringAsync("/"));
    }

    private static async Task AssertPageAsync(Task<HttpResponseMessage> request, HttpStatusCode status, string text)
    {
        using var response = await request;
        Assert.Equal((status, "text/html"), (response.StatusCode, response.Content.Headers.ContentType?.MediaType));
        Assert.Contains(text, await response.Content.ReadAsStringAsync());
    }

    private static async Task<(HttpClient Browser, string Cookie)> LogInAsync(ClosedCluster cluster, ClusterToken token)
    {
        var browser = cluster.Http();
        using var response = await PostAsync(browser, "/login", ("token", First.Sign(token)));
        return (browser, response.Headers.GetValues("Set-Cookie").Single().Split('=', ';')[1]);
    }

    private static HttpClient WithCookie(ClosedCluster cluster, string cookie, int node = 0)
    {
        var http = cluster.Http();
        http.BaseAddress = new Uri($"https://127.0.0.1:{cluster[node].HttpPort}");
        http.DefaultRequestHeaders.Add("Cookie", $"__Host-swim={cookie}");
        return http;
    }

    private static async Task<HttpResponseMessage> PostAsync(HttpClient http, string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(static field => KeyValuePair.Create(field.Name, field.Value)));
        return await http.PostAsync(path, form);
    }

    private static async Task<HttpStatusCode> StatusAsync(HttpClient http)
    {
        using var response = await http.GetAsync("/v1/cluster/status");
        return response.StatusCode;
    }
}
