using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Swim.Client.Workflows;
using Swim.Node.Tests.Methods.Entities;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>A reply reveals a workflow's data, so a request needs the rights both to signal that workflow and to read it.</summary>
[Trait("Speed", "Slow")]
public sealed class RequestRightsTests
{
    [Fact]
    public async Task Only_a_token_that_can_signal_and_read_the_namespace_gets_a_reply()
    {
        await using var cluster = await StartAsync(1);
        using var worker = await Tally.StartWorkerAsync($"{cluster.Address()}", Token());
        var admin = cluster.Client(Token());
        var runs = await Tally.StartChainAsync(admin, 2).WaitAsync(AtMost);
        Assert.Equal("8", (await AskOverGrpcAsync("submit@default", "default", runs[0], "answered")).Reply.Json);
        Assert.Equal("8", (string?)(await AskOverHttpAsync("submit@default", "default", runs[0], "answered"))["reply"]!["json"]);
        Assert.NotEmpty((await cluster.Client(Token("submit@default")).ListStepsAsync(new() { WorkflowId = runs[1] })).Steps);

        (string Grants, string Namespace, string Code)[] rejected =
        [
            ("read", "default", "PERMISSION_DENIED"),
            ("serve=workflows", "default", "PERMISSION_DENIED"),
            ("submit@other", "default", "PERMISSION_DENIED"),
            ("submit@other", "other", "NOT_FOUND"),
        ];
        foreach (var (grants, space, code) in rejected)
        {
            // The first run would name its successor, and a known event ID would return the stored reply.
            foreach (var (run, eventId) in new[] { (runs[0], "new"), (runs[1], "new"), (runs[1], "answered") })
            {
                Assert.Equal(code, await RefusalAsync(AskOverGrpcAsync(grants, space, run, eventId)));
                Assert.Equal(code, (string?)(await AskOverHttpAsync(grants, space, run, eventId))["code"]);
            }
        }

        Assert.Equal(8, await admin.Workflow(runs[1]).AskAsync(Tally.Add, 0));
        await worker.StopAsync();

        Task<V1.SignalWorkflowResponse> AskOverGrpcAsync(string grants, string space, string run, string eventId) =>
            cluster.Client(Token(grants)).SignalAsync(
                new() { Namespace = space, WorkflowId = run, Name = "add", PayloadJson = "1", EventId = eventId, WaitMs = 30_000 });

        async Task<JsonNode> AskOverHttpAsync(string grants, string space, string run, string eventId)
        {
            var path = $"/v1/workflows/{run}/signal?namespace={space}&name=add&event_id={eventId}&wait_ms=30000";
            using var response = await cluster.Http(Token(grants)).PostAsJsonAsync(path, 1);
            return JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        }
    }
}
