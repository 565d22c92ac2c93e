using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Swim.Node.Tests.Security;

/// <summary>A dashboard action that is rejected before it calls the API still gets an audit entry.</summary>
[Trait("Speed", "Slow")]
public sealed class DashboardAuditTests
{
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
