using System.Net;
using Swim.Node.Tests.Http;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

[Collection(nameof(TallyNode))]
public sealed class SuccessorProblemTests(TallyNode node)
{
    [Fact]
    public async Task A_caller_that_follows_the_chain_over_HTTP_is_told_the_successor()
    {
        var runs = await node.StartChainAsync(2);
        var path = $"/v1/workflows/{runs[0]}/signal?name=add&event_id=new&caller_follows=true&event_id_is_new=true";

        using var response = await node.Node.PostAsync(path, "1", "application/json");

        var problem = await LiveNode.JsonAsync(response);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal(("WORKFLOW_ENDED", runs[1]), ((string?)problem["code"], (string?)problem["successor"]));
        var schemas = (await node.Node.GetAsync("/openapi.json"))["components"]!["schemas"]!;
        Assert.Equal("string", (string?)schemas["HttpProblem"]!["properties"]!["successor"]?["type"]);
    }
}
