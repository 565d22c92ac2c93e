using Grpc.Core;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>A departure that would strand workflows with <c>consistency: majority</c> needs force, and is reported.</summary>
public sealed class LastVoterTests
{
    private const string Tasks = """
        tasks:
          - { id: wait, wait_for: { event: go } }
          - { id: work, depends_on: [wait], tool: "builtin:echo", arguments: { value: 1 } }
        """;

    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task The_last_voter_leaves_only_with_force_and_the_workflow_is_then_stuck()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var first = cluster.Client(0);
        using var last = cluster.Client(1);
        var (id, cancelled, ordinary) = (await SubmitAsync(last), await SubmitAsync(last), await SubmitAsync(last, "any"));
        await last.CancelAsync(cancelled);
        await last.WaitAsync(cancelled);
        await LeaveAsync(first);
        await cluster.StopNodeAsync(0);
        await cluster.StartNodeAsync(2);
        await cluster.UntilAllSeeAsync(2);
        using var heir = cluster.Client(2);
        Assert.Empty(await ListStuckAsync(last));

        var rejection = await Assert.ThrowsAsync<SwimException>(() => last.LeaveAsync(new LeaveRequest()));

        Assert.Equal((StatusCode.FailedPrecondition, "LAST_VOTER"), (rejection.Status, rejection.Code));
        Assert.Contains(
            $"1 unfinished workflow with 'consistency: majority' ({id} in 'default')", rejection.Message, StringComparison.Ordinal);
        Assert.False((await last.StatusAsync()).Draining);
        await LeaveAsync(last, force: true);
        await TestCluster.UntilAsync("only that workflow is stuck", async () => (await ListStuckAsync(heir)).SequenceEqual([id]));
        Assert.Equal(WorkflowState.Running, (await heir.GetAsync(ordinary)).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_voter_that_has_handed_over_its_data_learns_from_the_new_owner_that_it_must_stay()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var voter = cluster.Client(0);
        var id = await SubmitAsync(voter);
        await cluster.StartNodeAsync(1);
        await cluster.UntilAllSeeAsync(2);
        await TestCluster.UntilAsync("the new owner is ready", () => Task.FromResult(cluster[1].Parts.IsReady));

        // This skips the first check, as if another voter had left just after it.
        var departure = cluster[0].Parts.Departure;
        departure.SetLeaving(leave: true);
        await TestCluster.UntilAsync("it stays", () => Task.FromResult(departure.StayedFor is not null));

        Assert.Equal(id, Assert.Single(departure.StayedFor!.Workflows).WorkflowId);
        await TestCluster.UntilAsync("it accepts tasks", async () => !(await voter.StatusAsync()).Draining);
        await voter.CancelAsync(id);
        foreach (var node in new[] { cluster[0], cluster[1] })
        {
            await TestCluster.UntilAsync("every copy has finished", async () =>
                (await new Node.Grpc.StrandedWorkSearch(node.Parts, cluster[0].Id).SearchLocallyAsync(default))
                    is { Complete: true, Workflows.Count: 0 });
        }

        await LeaveAsync(voter);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Removing_the_last_voter_names_the_workflows_that_it_strands()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var voter = cluster.Client(0);
        var id = await SubmitAsync(voter);
        await cluster.StartNodeAsync(1);
        using var heir = cluster.Client(1);
        await TestCluster.UntilAsync(
            "the workflow is copied", async () => await heir.StatusAsync() is { Ready: true, WorkflowsRunning: 1 });
        await cluster.StopNodeAsync(0);
        await cluster.UntilAllSeeAsync(1);

        var removal = await heir.RemoveMemberAsync(new RemoveMemberRequest { Member = "n0", Force = true });

        Assert.Contains(id, removal.Stranded, StringComparison.Ordinal);
        await TestCluster.UntilAsync("it is stuck", async () => (await ListStuckAsync(heir)).SequenceEqual([id]));
    }

    private static async Task<string> SubmitAsync(SwimClient client, string consistency = "majority") =>
        (await client.SubmitAsync(new SubmitWorkflowRequest { Document = $"name: w\nconsistency: {consistency}\n{Tasks}" })).WorkflowId;

    private static async Task<IEnumerable<string>> ListStuckAsync(SwimClient client) =>
        (await client.ListAsync(new ListWorkflowsRequest { Concern = RunConcern.Stuck })).Workflows.Select(static row => row.WorkflowId);

    private static Task LeaveAsync(SwimClient client, bool force = false) => TestCluster.UntilAsync(
        "it has left", async () => (await client.LeaveAsync(new LeaveRequest { WaitMs = 5_000, Force = force })).Left);
}
