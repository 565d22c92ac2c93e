using System.Net;
using System.Text.Json.Nodes;
using Swim.Node.Tests.Http;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>Tests requests and chains over HTTP.</summary>
[Collection(nameof(TallyNode))]
public sealed class RequestRoutesTests(TallyNode node)
{
    [Fact]
    public async Task The_response_has_the_reply_and_the_run_that_took_the_request()
    {
        var runs = await node.StartChainAsync(2);

        var (status, body) = await SignalAsync(runs[0], "name=add&wait_ms=30000", "3");

        Assert.Equal((HttpStatusCode.OK, "10", runs[1]), (status, (string?)body["reply"]!["json"], (string?)body["workflow_id"]));
        Assert.Equal(runs[1], (string?)(await node.Node.GetAsync($"/v1/workflows/{runs[0]}"))["chain"]!["next_id"]);
    }

    [Fact]
    public async Task An_error_reply_is_part_of_a_successful_response()
    {
        var (status, body) = await SignalAsync((await node.StartChainAsync(1))[0], "name=reject&wait_ms=30000", "\"Too late.\"");

        var error = body["reply"]!["error"]!;
        Assert.Equal((HttpStatusCode.OK, "REJECTED", "Too late."), (status, (string?)error["code"], (string?)error["message"]));
    }

    [Fact]
    public async Task A_response_without_a_reply_has_the_IDs_with_which_to_repeat_the_request()
    {
        var run = (await node.StartChainAsync(1))[0];

        var (status, early) = await SignalAsync(run, "name=hold&wait_ms=1", "\"\"");
        await SignalAsync(run, "name=release", "5");
        var (_, late) = await SignalAsync($"{early["workflow_id"]}", $"name=hold&wait_ms=30000&event_id={early["event_id"]}", "\"\"");

        Assert.Equal((HttpStatusCode.OK, null), (status, early["reply"]));
        Assert.Equal(("12", true), ((string?)late["reply"]!["json"], (bool)late["existing"]!));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(30_001)]
    public async Task A_wait_that_is_out_of_range_is_rejected(int waitMs)
    {
        var (status, problem) = await SignalAsync(new string('0', 32), $"name=add&wait_ms={waitMs}", "1");

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains("0 to 30000", (string?)problem["message"]);
    }

    [Fact]
    public async Task OpenAPI_describes_the_wait_and_the_reply()
    {
        var description = await node.Node.GetAsync("/openapi.json");

        var parameters = description["paths"]!["/v1/workflows/{workflow_id}/signal"]!["post"]!["parameters"]!.AsArray();
        Assert.Contains("reply", (string?)parameters.Single(static parameter => (string?)parameter!["name"] == "wait_ms")!["description"]);
        var response = description["components"]!["schemas"]!["SignalWorkflowResponse"]!;
        Assert.EndsWith("/RequestReply", (string?)response["properties"]!["reply"]!["$ref"]);
        Assert.DoesNotContain("reply", response["required"]!.AsArray().GetValues<string>());
    }

    private async Task<(HttpStatusCode Status, JsonNode Body)> SignalAsync(string run, string query, string payload)
    {
        using var response = await node.Node.PostAsync($"/v1/workflows/{run}/signal?{query}", payload, "application/json");
        return (response.StatusCode, await LiveNode.JsonAsync(response));
    }
}
