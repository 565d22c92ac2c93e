using Swim.Core.Primitives;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>
/// Tests that the workflows of remote clients are planned by the node that they call, on more nodes than there are owners.
/// </summary>
public sealed class SuggestedKeyTests
{
    private const string Document = """{"name": "echo", "tasks": [{"id": "a", "tool": "builtin:echo", "arguments": {"value": 1}}]}""";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_called_node_plans_the_workflows_that_have_no_key_of_their_own()
    {
        await using var cluster = await TestCluster.StartAsync(4);
        await TestCluster.UntilAsync("n0 plans on the final ring", () => Task.FromResult(cluster[0].Parts.State.PlansAmong == 4));
        var map = (await cluster[0].Parts.State.InspectRingAsync(static (placement, _) => placement.Map))!;
        using var client = cluster.Client(0);
        var ids = new List<string>();

        for (var job = 0; job < 40; job++)
        {
            var response = await client.SubmitAsync(new SubmitWorkflowRequest { Document = Document });
            Assert.Empty(response.SuggestedKey);
            ids.Add(response.WorkflowId);
        }

        // Random keys would give about 10. The first submission has no suggestion yet, and a node that is briefly unready has no
        // preference.
        Assert.Distinct(ids);
        Assert.InRange(ids.Count(id => map.HomeOwners(BucketOf(id))[0] == cluster[0].Parts.Self), 30, 40);
    }

    [Fact]
    public async Task A_caller_that_asks_for_a_key_gets_one_that_the_client_does_not_use_itself()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var client = cluster.Client(0);

        var key = (await client.SubmitAsync(new SubmitWorkflowRequest { Document = Document, SuggestKey = true })).SuggestedKey;
        await client.SubmitAsync(new SubmitWorkflowRequest { Document = Document });
        var withKey = await client.SubmitAsync(new SubmitWorkflowRequest { Document = Document, IdempotencyKey = key });

        Assert.Matches("^[0-9a-f]{32}$", key);
        Assert.Equal((false, ""), (withKey.Existing, withKey.SuggestedKey));
    }

    private static int BucketOf(string id) => WorkflowId.TryParse(id, out var parsed) ? Buckets.BucketOf(parsed.Place) : -1;
}
