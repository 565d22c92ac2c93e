using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Methods;

[Trait("Speed", "Slow")]
public sealed class StepGrantTests
{
    [Theory]
    [InlineData("", "admin", "the grant bank:pay for the worker")]
    [InlineData("bank:pay", "submit workflows:*", "the submitter had no grant")]
    [InlineData("bank:pay", "admin", "started")]
    public async Task A_step_needs_the_grant_of_both_worker_and_submitter(string ofWorker, string ofSubmitter, string outcome)
    {
        await using var cluster = await StartAsync(1);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimClient(options => options.Token = Token($"serve=workflows {ofWorker}")).AddSwimWorker($"{cluster.Address()}")
            .AddWorkflows<Shop>();
        using var worker = builder.Build();
        await worker.StartAsync();
        var client = cluster.Client(Token(ofSubmitter));

        var run = await client.EnqueueAsync((Shop shop) => shop.BuyAsync());

        using var limit = new CancellationTokenSource(AtMost);
        var status = new V1.GetWorkflowStatusResponse();
        while (status is { StepCount: 0, BlockedCode: "" })
        {
            await Task.Delay(20, limit.Token);
            status = await client.GetStatusAsync(new() { WorkflowId = run.Workflow.Id }, limit.Token);
        }

        Assert.Contains(outcome, status.StepCount > 0 ? "started" : status.BlockedMessage);
        await worker.StopAsync();
    }

    public sealed class Bank
    {
        [SwimTask("bank:pay")]
        public Task<int> PayAsync() => Task.FromResult(1);
    }

    public sealed class Shop(WorkflowContext wf)
    {
        [SwimWorkflow("buy")]
        public Task<int> BuyAsync() => wf.CallAsync((Bank bank) => bank.PayAsync());
    }
}
