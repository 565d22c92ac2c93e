using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>Applications that are stopped in order while a job runs.</summary>
public sealed class DeploymentTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-deployment-");
    private readonly SemaphoreSlim _started = new(0);
    private readonly KeptLines _lines = new();

    public void Dispose()
    {
        _data.Delete(recursive: true);
        _started.Dispose();
        _lines.Dispose();
    }

    [Theory]
    [InlineData("own failure", 2040)]
    [InlineData("before the cancel", 2040)]
    [InlineData("never", 2013)]
    [Trait("Speed", "Long")]
    public async Task The_job_of_a_lone_node_runs_again_however_its_handler_ends(string how, int logged)
    {
        var id = await InterruptAsync(task => EndAsync(how, task), "arguments: {}");
        await using var next = await StartAsync(static _ => Task.CompletedTask);

        var task = (await next.Client.WaitAsync(id).WaitAsync(TestApp.Patience)).Tasks[0];
        var first = await next.Client.LogsAsync(new GetLogsRequest { WorkflowId = id, TaskId = "t", Attempt = 1 });
        Assert.Equal((TaskState.Succeeded, "STOPPED"), (task.State, first.Error.Code));
        Assert.Contains(_lines.All, line => line.Event == logged);
        Assert.Contains(_lines.All, static line => line.Event == 1172);
        Assert.DoesNotContain(_lines.All, static line => line.Event is 1114 or 2014);
    }

    [Fact]
    public async Task A_job_that_may_run_at_most_once_is_not_repeated()
    {
        var id = await InterruptAsync(static task => EndAsync("own failure", task), "at_most_once: true");
        await using var next = await StartAsync(static _ => Task.CompletedTask);

        var task = (await next.Client.WaitAsync(id).WaitAsync(TestApp.Patience)).Tasks[0];
        Assert.Equal((TaskState.Failed, 1, "LOST", 0), (task.State, task.Attempt, task.Error.Code, _started.CurrentCount));
    }

    [Fact]
    public async Task A_handler_that_returns_after_the_cancellation_runs_again()
    {
        var id = await InterruptAsync(static task => UntilAsync(task.CancellationToken), "arguments: {}");
        await using var next = await StartAsync(static _ => Task.CompletedTask);

        var task = (await next.Client.WaitAsync(id).WaitAsync(TestApp.Patience)).Tasks[0];
        Assert.Equal((TaskState.Succeeded, 2, 1), (task.State, task.Attempt, _started.CurrentCount));
        Assert.Contains(_lines.All, static line => line.Event == 2320);
    }

    private static async Task UntilAsync(CancellationToken cancelled) =>
        await Task.Delay(Timeout.Infinite, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task EndAsync(string how, TaskContext task)
    {
        if (how == "before the cancel")
        {
            await UntilAsync(task.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
            throw new InvalidOperationException("The queue is closed.");
        }

        await UntilAsync(how == "never" ? CancellationToken.None : task.CancellationToken);
        throw new TaskFailedException("ABORTED", "The upload was aborted.") { Retryable = false };
    }

    private async Task<string> InterruptAsync(Func<TaskContext, Task> handler, string fields)
    {
        await using var app = await StartAsync(handler);
        var run = await app.Client.StartAsync(TestApp.One("a:b", fields));
        Assert.True(await _started.WaitAsync(TestApp.Patience));
        return run.Id;
    }

    private Task<TestApp> StartAsync(Func<TaskContext, Task> handler) => TestApp.NodeAsync(
        swim =>
        {
            swim.Services.AddLogging(logging => logging.AddProvider(_lines));
            swim.Configure(static options => options.DrainTimeout = TimeSpan.FromMilliseconds(200));
            swim.AddTask("a:b", (TaskContext task) =>
            {
                _started.Release();
                return handler(task);
            }, timeout: "5m");
        },
        null, $"Swim:Node:Data={_data.FullName}");
}
