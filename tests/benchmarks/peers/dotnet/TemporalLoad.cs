using Temporalio.Activities;
using Temporalio.Client;
using Temporalio.Worker;
using Temporalio.Workflows;

namespace Swim.Load;

/// <summary>[a, b] -> c -> [d, e] as a workflow of Temporal with five activities.</summary>
[Workflow]
public sealed class TemporalLoad
{
    private const string Queue = "load";

    private readonly ActivityOptions _options = new() { StartToCloseTimeout = TimeSpan.FromSeconds(30) };

    /// <summary>The activity.</summary>
    [Activity]
    public static int Noop() => 1;

    /// <summary>The workflow.</summary>
    [WorkflowRun]
    public async Task RunAsync()
    {
        await Workflow.WhenAllAsync(StepAsync(), StepAsync());
        await StepAsync();
        await Workflow.WhenAllAsync(StepAsync(), StepAsync());
    }

    internal static async Task ServeAsync(string port)
    {
        var client = await TemporalClient.ConnectAsync(new($"127.0.0.1:{port}"));
        using var worker = new TemporalWorker(client, new TemporalWorkerOptions(Queue).AddActivity(Noop).AddWorkflow<TemporalLoad>());
        await worker.ExecuteAsync(() => Rounds.ServeAsync(
            port, (_, number) => client.ExecuteWorkflowAsync((TemporalLoad dag) => dag.RunAsync(), new($"dag-{number}", Queue))));
    }

    private Task<int> StepAsync() => Workflow.ExecuteActivityAsync(() => Noop(), _options);
}
