using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Swim.Node.Tests.Disk;
using Xunit;

namespace Swim.Node.Tests.Security;

/// <summary>A dashboard action that is rejected before it calls the API still gets an audit entry.</summary>
[Trait("Speed", "Slow")]
public sealed class DashboardAuditTests
{
    [Fact]
    public async Task An_action_that_the_change_policy_rejects_is_recorded_with_its_target()
    {
        using var folder = new TemporaryDirectory();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddCommandLine(
            [$"Swim:Node:Data={folder["data"]}", "Swim:Node:Tls=on", $"Swim:Node:Audit={folder["audit"]}", "Swim:Node:CheckpointMib=4"]);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddSwimNode(static node => node.GrpcPort = 0);
        builder.Services.AddAuthorizationBuilder().AddPolicy("admin", static policy => policy.RequireRole("admin"));
        await using var app = builder.Build();
        app.MapSwim("/swim", "admin").AllowAnonymous();
        await app.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(app.Urls.Single()) };

        await http.GetStringAsync("/swim");
        await AssertForbiddenAsync(http, "/swim?namespace=shop");
        using var noForm = await http.PostAsync("/swim", null);
        Assert.Equal(HttpStatusCode.Forbidden, noForm.StatusCode);
        await app.StopAsync();

        Assert.Equal(
            ["UsePage|shop|pause-schedule report:7|PERMISSION_DENIED", "UsePage|default||PERMISSION_DENIED"],
            File.ReadLines(folder["audit"]).Select(static line => Summarize(JsonNode.Parse(line)!)));
    }

    [Fact]
    public async Task An_action_from_another_origin_is_recorded()
    {
        await using var cluster = await ClosedCluster.StartAsync(1);
        var http = cluster.Http(ClosedCluster.Token());
        http.DefaultRequestHeaders.Add("Origin", "https://other.example");

        await AssertForbiddenAsync(http, "/");

        Assert.Equal("UsePage|||PERMISSION_DENIED", Summarize(Assert.Single(cluster.Audit())));
    }

    private static string Summarize(JsonNode entry) => $"{entry["method"]}|{entry["namespace"]}|{entry["subject"]}|{entry["result"]}";

    private static async Task AssertForbiddenAsync(HttpClient http, string address)
    {
        using var form = new FormUrlEncodedContent([new("action", "pause-schedule"), new("target", "report:7")]);
        using var response = await http.PostAsync(address, form);
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }
}
