using Microsoft.Extensions.Options;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows.State;

/// <summary>Runs two versions of an entity on the workers of a real node. Neither version calls <c>Since</c>.</summary>
[Trait("Speed", "Slow")]
public sealed class SuccessorVersionTests : IAsyncLifetime
{
    private static readonly SwimRequest<string> Visit = new("visit");

    private TestApp _node = null!;

    public async Task InitializeAsync() => _node = await TestApp.NodeAsync(static _ => { });

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task An_older_worker_gets_no_successor_of_a_newer_one()
    {
        await using var newer = await DeployAsync<NewCustomer>();
        var customers = await Task.WhenAll(Enumerable.Range(0, 8).Select(StartAsync));
        await Task.WhenAll(customers.Select(VisitAsync));
        await using var older = await DeployAsync<OldCustomer>();

        for (var visit = 2; visit <= 4; visit++)
            Assert.All(await Task.WhenAll(customers.Select(VisitAsync)), reply => Assert.Equal($"new {visit}", reply));
    }

    [Theory, InlineData(false), InlineData(true)]
    [Trait("Speed", "Long")]
    public async Task A_successor_waits_while_only_older_workers_are_left(bool startsAsAnotherMethod)
    {
        WorkflowHandle first;
        await using (await DeployAsync<NewCustomer>())
        {
            first = startsAsAnotherMethod ? await _node.Client.EnqueueAsync<NewCustomer>(c => c.JoinAsync()) : await StartAsync(0);
            if (!startsAsAnotherMethod) await VisitAsync(first);
            await TestCluster.UntilAsync("the successor has started", async () => (await StatusOfNewestAsync(first))?.StepCount > 0);
        }

        var replay = new SwimReplay(static swim => swim.AddWorkflows<OldCustomer>());
        Assert.Equal("WORKER_TOO_OLD", Assert.Single(await replay.CheckOpenRunsAsync(_node.Client)).Code);
        Assert.Empty(await new SwimReplay(static swim => swim.AddWorkflows<NewCustomer>()).CheckOpenRunsAsync(_node.Client));

        Task<string> reply;
        await using (await DeployAsync<OldCustomer>())
        {
            reply = VisitAsync(first);
            await TestCluster.UntilAsync("the run is blocked", async () =>
                (await StatusOfNewestAsync(first))?.BlockedCode == "WORKER_TOO_OLD");
        }

        await using var newer = await DeployAsync<NewCustomer>();
        Assert.Equal("new 2", await reply);
    }

    [Fact]
    public async Task A_successor_needs_the_version_of_its_own_method_and_not_that_of_its_predecessor()
    {
        await using var worker = await DeployAsync<OldCustomer>();

        var first = await _node.Client.EnqueueAsync<OldCustomer>(c => c.JoinAsync());

        Assert.Equal("old", await VisitAsync(first));
    }

    private static Task<string> VisitAsync(WorkflowHandle run) => run.AskAsync(Visit).WaitAsync(TestApp.Patience);

    private Task<WorkflowHandle> StartAsync(int number) =>
        _node.Client.Entity($"customer-{number}", (NewCustomer c) => c.RunAsync(0)).StartAsync();

    private async Task<V1.GetWorkflowStatusResponse?> StatusOfNewestAsync(WorkflowHandle first) =>
        (await first.StatusAsync()).Chain is { NewestId: { Length: > 0 } newest } && newest != first.Id
            ? await _node.Client.GetStatusAsync(new() { WorkflowId = newest })
            : null;

    private Task<TestApp> DeployAsync<T>()
        where T : class => TestApp.WorkerAsync(
            static swim => swim.AddWorkflows<T>(), [.. _node.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers]);

    public sealed class OldCustomer(WorkflowContext wf)
    {
        [SwimWorkflow("join", Version = 5)]
        public Task JoinAsync()
        {
            wf.ContinueAs((OldCustomer c) => c.RunAsync());
            return Task.CompletedTask;
        }

        [SwimWorkflow("customer")]
        public async Task RunAsync()
        {
            var reply = "";
            wf.On(Visit, () => reply = "old");
            await wf.WaitUntilAsync(() => reply.Length > 0);
            wf.ContinueAs((OldCustomer c) => c.RunAsync());
        }
    }

    public sealed class NewCustomer(WorkflowContext wf)
    {
        [SwimWorkflow("join")]
        public Task JoinAsync()
        {
            wf.ContinueAs((NewCustomer c) => c.RunAsync(1));
            return Task.CompletedTask;
        }

        [SwimWorkflow("customer", Version = 2)]
        public async Task RunAsync(int visits = 0)
        {
            var before = visits;
            wf.On(Visit, () => $"new {++visits}");
            await wf.WaitUntilAsync(() => visits > before);
            wf.ContinueAs((NewCustomer c) => c.RunAsync(visits));
        }
    }
}
