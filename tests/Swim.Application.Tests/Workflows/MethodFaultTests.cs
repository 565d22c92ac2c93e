using Swim.Client.Workflows;
using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

public sealed class MethodFaultTests
{
    [Theory, InlineData(0), InlineData(2), InlineData(5)]
    public async Task An_ordinary_test_finds_an_argument_that_varies(int stepsBefore)
    {
        await using var cluster = Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(async wf =>
        {
            for (var step = 0; step < stepsBefore; step++) await wf.CallAsync((Tools t) => t.Echo(step));
            await wf.CallAsync((Tools t) => t.Note($"{Guid.NewGuid()}"));
        }));

        Assert.Matches(@"workflows:scripted is blocked with REPLAY_MISMATCH: .* MethodFaultTests.cs:\d+ .*'value'", blocked.Message);
    }

    [Fact]
    public async Task A_test_that_awaits_a_blocked_run_is_told_why()
    {
        await using var cluster = Start();
        Scripted.Set("varying result", static _ => Task.FromResult($"{Guid.NewGuid()}"));
        var run = await cluster.Client.EnqueueAsync((Scripted s) => s.RunAsync("varying result"));

        Assert.Contains("its result has another value", (await Assert.ThrowsAsync<SwimException>(() => run.ResultAsync())).Message);
    }

    [Fact]
    public async Task A_call_that_the_node_refuses_fails_the_test()
    {
        await using var cluster = Start();

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.RunAsync(wf => wf.CallAsync("builtin:none")));

        Assert.Matches(@"is blocked .*MethodFaultTests.cs:\d+", blocked.Message);
    }

    [Theory, InlineData(1, 10), InlineData(2, 4), InlineData(3, 4), Trait("Speed", "Slow")]
    [Trait("Speed", "Long")]
    public Task Under_random_faults_a_charge_with_varying_values_has_one_key(int nodes, int seeds) =>
        SwimTestCluster.ExploreAsync(seeds, new() { Nodes = nodes }, static async options =>
        {
            await using var cluster = Start(options);

            var run = await cluster.RunAsync(ChargeAsync);

            Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
            Assert.Equal(await run.ResultAsync<string>(), Assert.Single(cluster.Effects().Done));
        });

    [Fact, Trait("Speed", "Long")]
    public async Task Only_the_larger_side_of_a_partition_takes_a_signal_and_goes_on()
    {
        await using var cluster = Start(new() { Nodes = 3 });
        var id = (await cluster.Client.EnqueueAsync<Shop>(s => s.CheckoutAsync(Large))).Id;
        await cluster.PartitionAsync(0);
        using var minority = cluster.ClientOf(0);
        using var majority = cluster.ClientOf(1);

        var refused = await Assert.ThrowsAsync<SwimException>(() => minority.Workflow(id).SignalAsync(Shop.Approved, new Approval(false)));
        await majority.Workflow(id).SignalAsync(Shop.Approved, new Approval(true));
        await majority.Workflow(id).ResultAsync();
        await cluster.HealAsync();

        Assert.Equal(Grpc.Core.StatusCode.Unavailable, refused.Status);
        Assert.Equal(WorkflowState.Succeeded, await minority.Workflow(id).StateAsync());
        Assert.Equal(["charge 2000", "pack piano"], cluster.Effects().Done);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_run_waits_while_one_of_two_nodes_has_crashed()
    {
        await using var cluster = Start(new() { Nodes = 2 });
        await cluster.KillAsync(1);

        var run = await cluster.RunAsync(ChargeAsync);
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Empty(cluster.Effects().Done);
        await cluster.HealAsync();

        Assert.Equal(await run.ResultAsync<string>(), Assert.Single(cluster.Effects().Done));
    }

    private static async Task<string> ChargeAsync(WorkflowContext wf)
    {
        var charge = $"{await wf.CallAsync((Tools t) => t.Draw())} {wf.Now:O} {wf.NewGuid()}";
        await wf.CallAsync((Tools t) => t.Note(charge), undo: t => t.Note("refund"));
        return charge;
    }
}
