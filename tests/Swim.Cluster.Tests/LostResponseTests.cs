using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>A client with a single server recovers from a lost response long before its call times out.</summary>
public sealed class LostResponseTests
{
    private const string Approval = "{ tasks: [{ id: a, wait_for: { event: go } }], output: '$OUTPUT[a]' }";

    [Theory]
    [InlineData("SubmitWorkflow")]
    [InlineData("SignalWorkflow")]
    [InlineData("WatchWorkflow")]
    [InlineData("GetWorkflow")]
    [InlineData("DeleteWorkflow")]
    [InlineData("Drain")]
    [Trait("Speed", "Long")]
    public async Task Each_call_succeeds_and_takes_effect_once(string method)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await using var proxy = await DroppingProxy.StartAsync(cluster.Address(0), method);
        using var client = ClientOf(proxy);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var submitted = await client.SubmitAsync(new SubmitWorkflowRequest { Document = Approval }, limit.Token);
        var id = submitted.WorkflowId;
        Assert.False(submitted.Existing);
        await client.SignalAsync(new SignalWorkflowRequest { WorkflowId = id, Name = "go", PayloadJson = "7" }, limit.Token);
        Assert.Equal(WorkflowState.Succeeded, (await client.WatchAsync(id, cancel: limit.Token).LastAsync()).State);
        Assert.Equal("7", (await client.GetAsync(id, cancel: limit.Token)).OutputJson);
        await client.DeleteAsync(new DeleteWorkflowRequest { WorkflowId = id }, limit.Token);
        Assert.Empty((await client.ListAsync(new(), limit.Token)).Workflows);
        Assert.True((await client.DrainAsync(new(), limit.Token)).Draining);

        Assert.True(proxy.HasDropped);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_lost_error_reaches_the_caller_as_that_error()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await using var proxy = await DroppingProxy.StartAsync(cluster.Address(0), "GetWorkflow");
        using var client = ClientOf(proxy);

        var failure = await Assert.ThrowsAsync<SwimException>(() => client.GetAsync(new string('a', 32)).WaitAsync(TimeSpan.FromMinutes(1)));

        Assert.Equal(("NOT_FOUND", true), (failure.Code, proxy.HasDropped));
    }

    private static SwimClient ClientOf(DroppingProxy proxy) => new(new SwimClientOptions
    {
        Servers = [proxy.Address],
        ServerTimeout = TimeSpan.FromSeconds(1),
        CallTimeout = TimeSpan.FromHours(1),
    });
}
