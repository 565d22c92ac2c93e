using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Swim.Node;

namespace Swim.Application.Tests.Diskless;

/// <summary>The dashboard and the HTTP API in an application that has no node.</summary>
[Trait("Speed", "Slow")]
public sealed class MappedApiTests(SeparateCluster cluster) : IClassFixture<SeparateCluster>
{
    private const string Waiting = "tasks: [{ id: a, wait_for: { event: go } }]";
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_dashboard_shows_the_cluster_and_acts_in_the_name_of_its_user()
    {
        await using var app = await StartAsync("operate");
        var run = await cluster.Admin.StartAsync(Waiting);

        Assert.Contains(run.Id[..8], await app.Http.GetStringAsync(""));
        foreach (var page in new[] { "view=schedules", "view=workers", "view=cluster", $"run={run.Id}" })
            Assert.Contains("<main", await app.Http.GetStringAsync($"?{page}"));
        using var response = await CancelAsync(app, run.Id);

        response.EnsureSuccessStatusCode();
        Assert.Equal("shop (for Zoë)", (await run.EndAsync()).CancelledBy);
    }

    [Fact]
    public async Task The_http_api_submits_signals_and_watches()
    {
        await using var app = await StartAsync("submit");

        using var created = await app.Http.PostAsJsonAsync("v1/workflows", new { document = Waiting });
        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        var path = created.Headers.Location!.ToString();
        using var watch = await app.Http.GetAsync($"{path}/watch", HttpCompletionOption.ResponseHeadersRead);
        using var signal = await app.Http.PostAsJsonAsync($"{path}/signal?name=go", 1);

        signal.EnsureSuccessStatusCode();
        Assert.Matches("(?s)snapshot.*SUCCEEDED", await watch.Content.ReadAsStringAsync());
        Assert.Equal("shop (for Zoë)", (await cluster.Admin.GetAsync(path.Split('/')[^1])).SubmittedBy);
        using var missing = await app.Http.GetAsync("v1/schedules/none");
        await AssertProblemAsync(missing, HttpStatusCode.NotFound, "none");
    }

    [Theory]
    [InlineData("read", 1, HttpStatusCode.Forbidden, "needs the role submit or the action enqueue, but the token of shop allows only 'read'")]
    [InlineData("submit", 1, HttpStatusCode.Forbidden, "needs the grant mail:send")]
    [InlineData("submit mail:*", -1, HttpStatusCode.ServiceUnavailable, "Check its SWIM_TOKEN. The token expired")]
    public async Task A_problem_with_the_token_is_explained(string grants, int days, HttpStatusCode status, string text)
    {
        await using var app = await StartAsync([cluster.Address], cluster.Token(grants, days));

        using var response = await app.Http.PostAsJsonAsync("v1/workflows", new { document = "tasks: [{ id: a, tool: 'mail:send' }]" });

        await AssertProblemAsync(response, status, text);
    }

    [Fact]
    public async Task The_application_does_not_start_without_a_decision_on_access()
    {
        await using var app = new DisklessApp([cluster.Address], cluster.Token("read"));
        app.Web.MapSwim();

        Assert.Contains("RequireAuthorization", (await Assert.ThrowsAsync<InvalidOperationException>(app.StartAsync)).Message);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task The_dashboard_explains_an_outage_and_recovers()
    {
        using var port = new PortRelay();
        await using var app = await StartAsync([port.Address], cluster.Token("read"));

        using var down = await app.Http.GetAsync("");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, down.StatusCode);
        Assert.Contains($"No node answers at {port.Address}", await down.Content.ReadAsStringAsync());
        port.Open(cluster.Address);

        await DisklessApp.UntilAsync(async () => (await app.Http.GetAsync("")).IsSuccessStatusCode);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_submission_whose_response_is_lost_fails_over_and_is_stored_once()
    {
        using var port = new PortRelay();
        port.Open(cluster.Address);
        await using var app = await StartAsync([port.Address, cluster.Address], cluster.Token("submit"));
        await app.Client.StatusAsync();
        port.DropResponses();

        using var response = await app.Http.PostAsJsonAsync("v1/workflows?namespace=lost", new { document = Echo });

        response.EnsureSuccessStatusCode();
        Assert.Single((await cluster.Admin.ListAsync(new() { Namespace = "lost" })).Workflows);
    }

    private static async Task<HttpResponseMessage> CancelAsync(DisklessApp app, string id)
    {
        using var form = new FormUrlEncodedContent([new("action", "cancel"), new("target", id)]);
        return await app.Http.PostAsync("", form);
    }

    private static async Task AssertProblemAsync(HttpResponseMessage response, HttpStatusCode status, string text)
    {
        Assert.Contains(text, (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["detail"]);
        Assert.Equal(status, response.StatusCode);
    }

    private static async Task<DisklessApp> StartAsync(ServerAddress[] servers, string token)
    {
        var app = new DisklessApp(servers, token);
        app.Web.MapSwim("/swim").AllowAnonymous();
        await app.StartAsync();
        return app;
    }

    private Task<DisklessApp> StartAsync(string grants) => StartAsync([cluster.Address], cluster.Token(grants));
}
