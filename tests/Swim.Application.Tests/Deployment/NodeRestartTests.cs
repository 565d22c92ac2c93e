using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Node;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Deployment;

/// <summary>A node that fails restarts inside its application.</summary>
[Trait("Speed", "Long")]
public sealed class NodeRestartTests
{
    [Fact]
    [Trait("Runs", "Always")]
    public async Task Calls_wait_for_the_restart_and_stored_jobs_survive_it()
    {
        await using var instances = new Instances(RestartingAfter(TimeSpan.FromMilliseconds(10)));
        var app = await instances.StartAsync("a");
        var (stored, port) = (await app.StoreJobAsync(), app.Node.GrpcPort);

        for (var failures = 0; failures <= NodeSupervisor.FailedRestartsMax; failures++)
        {
            await FailAsync(app.Node, new InvalidOperationException("A bug."));
            await app.RunJobAsync();
        }

        await app.UntilHealthAsync(HealthStatus.Healthy);
        Assert.Equal(WorkflowState.Running, (await app.Client.GetAsync(stored)).State);
        Assert.Equal(port, app.Node.GrpcPort);
        Assert.False(app.Stopping.IsCancellationRequested);
    }

    [Fact]
    public async Task A_restarting_node_is_unhealthy_has_freed_its_state_and_does_not_delay_a_shutdown()
    {
        await using var instances = new Instances(RestartingAfter(TimeSpan.FromHours(1)));
        var app = await instances.StartAsync("a");
        await app.StoreJobAsync();
        var state = await app.Node.Parts.State.InspectRingAsync(static (_, replica) => new WeakReference(replica.Held.First()));

        await FailAsync(app.Node, new InvalidOperationException("A bug."));

        await app.UntilHealthAsync(HealthStatus.Unhealthy, "is restarting");
        await Instance.UntilAsync("the state is collected", () =>
        {
            GC.Collect();
            return !state!.IsAlive;
        });
        await app.StopAsync().WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task The_application_stops_when_every_restart_fails()
    {
        await using var instances = new Instances(RestartingAfter(TimeSpan.FromMilliseconds(1)));
        var app = await instances.StartAsync("a");
        await app.StoreJobAsync();
        await File.WriteAllTextAsync(Path.Combine(instances.PathOf("a"), "restored"), "another cluster");

        await FailAsync(app.Node, new InvalidOperationException("A bug."));

        await Instance.UntilAsync("it gives up", () => app.Stopping.IsCancellationRequested);
        Assert.Equal(NodeSupervisor.FailedRestartsMax, app.Lines(1178).Count);
    }

    [Fact]
    public async Task A_running_job_is_neither_blamed_for_the_memory_of_the_application_nor_run_twice_at_once()
    {
        const int Failures = 4;
        var runs = new Runs();
        await using var instances = new Instances((swim, settings) =>
        {
            RestartingAfter(TimeSpan.FromMilliseconds(1))(swim, settings);
            swim.AddTasks<Export>().Services.AddSingleton(runs);
        });
        var app = await instances.StartAsync("a");
        var job = await app.Client.EnqueueAsync<Export>(export => export.RunAsync(Failures, default));

        for (var failure = 1; failure <= Failures; failure++)
        {
            await Instance.UntilAsync("the job runs", () => runs.Started == failure);
            await FailAsync(app.Node, new InsufficientMemoryException());
        }

        Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync()).State);
        Assert.False(runs.HasOverlapped);
    }

    private static Action<SwimBuilder, IConfiguration> RestartingAfter(TimeSpan delay) => (swim, _) =>
        swim.Services.AddSwimNode(options => options.Node = node => node with { StallTimes = new() { RestartDelay = delay } });

    private static async Task FailAsync(NodeHost node, Exception failure)
    {
        node.Parts.State.Loop.Post(_ => throw failure);
        await node.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    public sealed class Runs
    {
        public int Started { get; set; }

        public int Finished { get; set; }

        public bool HasOverlapped { get; set; }
    }

    public sealed class Export(Runs runs)
    {
        [SwimTask("reports:export", Attempts = 1)]
        public async Task RunAsync(int interruptions, CancellationToken cancel)
        {
            runs.HasOverlapped |= runs.Started != runs.Finished;
            try
            {
                if (++runs.Started <= interruptions) await Task.Delay(Timeout.Infinite, cancel);
            }
            finally
            {
                await Task.Delay(300, CancellationToken.None);
                runs.Finished++;
            }
        }
    }
}
