using Swim.Node.Configuration;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>Real nodes with a centre.</summary>
public sealed class CentreTests
{
    private const string Waiting = "name: x\ntasks: [{ id: a, wait_for: { event: go } }]";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_workflow_goes_on_while_the_cluster_gets_a_centre_and_loses_it()
    {
        var mode = OrchestratorMode.Decentralized;
        await using var cluster = await TestCluster.StartAsync(4, (node, options) => node == 3 ? options with { Orchestrator = mode } : options);
        using var client = cluster.Client(0);
        var id = (await client.SubmitAsync(new SubmitWorkflowRequest { Document = Waiting })).WorkflowId;

        await SwitchAsync(OrchestratorMode.Hybrid, least: 2_048, most: 3_000);
        await SwitchAsync(OrchestratorMode.Decentralized, least: 1, most: 1_200);
        await SwitchAsync(OrchestratorMode.Centralized, least: 4_096, most: 4_096);
        await cluster.StopNodeAsync(3);
        await UntilPlansAsync(0, 0);

        await client.SignalAsync(new SignalWorkflowRequest { WorkflowId = id, Name = "go" });
        await TestCluster.UntilAsync("it has succeeded", async () => (await client.GetAsync(id)).State == WorkflowState.Succeeded);

        async Task SwitchAsync(OrchestratorMode to, int least, int most)
        {
            mode = to;
            await cluster.StopNodeAsync(3);
            await cluster.StartNodeAsync(3);
            // The ring comes first: while n3 copies its buckets, it may plan any number of them on the previous ring.
            var hasCentre = to != OrchestratorMode.Decentralized;
            await TestCluster.UntilAsync($"the ring is that of {to}", async () => ((await client.RingAsync()).Centre.Length > 0) == hasCentre);
            await UntilPlansAsync(least, most);
        }

        Task UntilPlansAsync(int least, int most) => TestCluster.UntilAsync($"n3 plans {least} to {most} buckets", async () =>
            (await client.RingAsync()).Members.SingleOrDefault(static member => member.Name == "n3")?.BucketsPlanned is { } planned
            && planned >= least && planned <= most);
    }

    [Fact]
    public async Task Every_member_has_one_vote_however_often_it_votes_and_the_ring_stays()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        for (var node = 0; node < 3; node++)
        {
            using var client = cluster.Client(node);
            var election = new ElectResponse();
            await TestCluster.UntilAsync("each has voted for another", async () =>
            {
                election = await client.ElectAsync();
                return election.Voters.Count(static voter => voter.Problem.Length == 0 && voter.CandidateId != voter.NodeId) == 3;
            });
            var cast = election.Voters.CountBy(static voter => voter.CandidateId)
                .OrderByDescending(static count => count.Value).ThenBy(static count => count.Key, StringComparer.Ordinal);
            Assert.Equal(cast, election.Candidates.Select(static candidate => KeyValuePair.Create(candidate.NodeId, candidate.Votes)));
            Assert.Empty((await client.RingAsync()).Centre);
        }
    }
}
