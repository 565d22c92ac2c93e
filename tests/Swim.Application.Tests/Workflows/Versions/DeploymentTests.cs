using Microsoft.Extensions.Options;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows.Versions;

/// <summary>Replaces the worker of a real node while runs are open.</summary>
[Trait("Speed", "Slow")]
public sealed class DeploymentTests : IAsyncLifetime
{
    private readonly Effects _effects = new();
    private TestApp _node = null!;
    private TestApp? _worker;

    public async Task InitializeAsync() => _node = await TestApp.NodeAsync(swim => swim.AddTasks<Tools>().Services.AddSingleton(_effects));

    public async Task DisposeAsync()
    {
        if (_worker is not null) await _worker.DisposeAsync();
        await _node.DisposeAsync();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_mend_that_a_mismatch_names_continues_runs_from_before_and_during_the_faulty_deployment()
    {
        await DeployAsync<FirstParcel>();
        var before = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => StartAsync(steps: 2)));
        await DeployAsync<UnguardedParcel>();
        var during = await StartAsync(steps: 3);
        await Task.WhenAll(before.Select(SignalAsync));

        Assert.Matches(
            @"tools:note at Parcels.cs:\d+ .* set Version = 2 in \[SwimWorkflow\] of UnguardedParcel.SendAsync, .*if \(wf.Since\(2\)\)",
            await UntilBlockedAsync(before[^1], "REPLAY_MISMATCH"));
        Assert.Empty(await new SwimReplay(swim => swim.AddWorkflows<GuardedParcel>()) { MinRuns = 101 }.CheckOpenRunsAsync(_node.Client));

        await DeployAsync<GuardedParcel>();
        await SignalAsync(during);
        Assert.All(await Task.WhenAll(before.Select(ResultAsync)), result => Assert.Equal("old", result));
        Assert.Equal("new", await ResultAsync(during));
        Assert.Equal(["screened"], _effects.Done);
    }

    [Fact]
    public async Task A_reversal_blocks_only_the_runs_that_took_the_change()
    {
        await DeployAsync<GuardedParcel>();
        var taken = await StartAsync(steps: 3);
        var early = await StartAsync(steps: 1);

        await DeployAsync<FirstParcel>();
        await Task.WhenAll(SignalAsync(taken), SignalAsync(early), SignalAsync(early));
        Assert.Equal("old", await ResultAsync(early));
        Assert.Contains("Deploy version 2 or later", await UntilBlockedAsync(taken, "WORKER_TOO_OLD"));

        await DeployAsync<RevertedParcel>();
        var late = await StartAsync(steps: 2);
        await SignalAsync(late);
        Assert.Equal(("new", "old"), (await ResultAsync(taken), await ResultAsync(late)));
        Assert.Equal(["screened"], _effects.Done);
    }

    private static Task SignalAsync(WorkflowHandle run) => run.SignalAsync(Scripted.Number, 1);

    private static Task<string?> ResultAsync(WorkflowHandle run) => run.ResultAsync<string>().WaitAsync(TestApp.Patience);

    private async Task DeployAsync<T>()
        where T : class
    {
        if (_worker is not null) await _worker.DisposeAsync();
        var servers = _node.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers;
        _worker = await TestApp.WorkerAsync(static swim => swim.AddWorkflows<T>(), [.. servers]);
    }

    private async Task<WorkflowHandle> StartAsync(int steps)
    {
        var run = await _node.Client.EnqueueAsync<IParcel>(p => p.SendAsync());
        if (steps > 1) await SignalAsync(run);
        await TestCluster.UntilAsync($"the run has {steps} steps", async () => (await StatusAsync(run)).StepCount == steps);
        return run;
    }

    private async Task<string> UntilBlockedAsync(WorkflowHandle run, string code)
    {
        var status = new V1.GetWorkflowStatusResponse();
        await TestCluster.UntilAsync($"the run is blocked with {code}", async () => (status = await StatusAsync(run)).BlockedCode == code);
        return status.BlockedMessage;
    }

    private Task<V1.GetWorkflowStatusResponse> StatusAsync(WorkflowHandle run) => _node.Client.GetStatusAsync(new() { WorkflowId = run.Id });
}
