using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

/// <summary>Handlers that wait for limited work. They need a real node, because a long poll in the test cluster never times out.</summary>
[Trait("Speed", "Slow")]
public sealed class SelfWaitTests
{
    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_wait_fails_only_if_the_handler_itself_holds_the_limit()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTasks<Index>().AddWorkflows<Refresh>());
        var holder = await app.Client.EnqueueAsync<Index>(index => index.RebuildAsync("shared", "gate"));
        var gate = await Index.Gate.Task.WaitAsync(TestApp.Patience);
        var patient = await app.Client.EnqueueAsync<Index>(index => index.RebuildAsync("patient", "shared"));
        string[] ways = ["job", "document", "method"];

        var ends = await Task.WhenAll(ways.Select(async way =>
            await TestApp.EndOfAsync(await app.Client.EnqueueAsync<Index>(index => index.RebuildAsync(way, way)))));
        await gate.SignalAsync("open");

        Assert.All(ends, static end => Assert.Equal((SwimErrorCodes.WaitsForOwnLimit, 1), (end.Error.Code, end.Attempt)));
        Assert.Contains("needs a concurrency limit that index:rebuild itself holds", ends[0].Error.Message);
        Assert.Equal(V1.TaskState.Succeeded, (await TestApp.EndOfAsync(holder)).State);
        Assert.Equal(V1.TaskState.Succeeded, (await TestApp.EndOfAsync(patient)).State);
    }

    public sealed class Index(SwimClient client)
    {
        public static TaskCompletionSource<WorkflowHandle> Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [SwimTask("index:rebuild", Concurrency = 1, ConcurrencyBy = nameof(name))]
        public async Task RebuildAsync(string name, string way)
        {
            if (way == "") return;
            var work = await (way switch
            {
                "job" => client.EnqueueAsync<Index>(index => index.RebuildAsync(name, "")),
                "shared" => client.EnqueueAsync<Index>(index => index.RebuildAsync("shared", "")),
                "method" => client.EnqueueAsync<Refresh>(refresh => refresh.RunAsync(name)),
                "document" => client.StartAsync($"tasks: [{{ id: a, tool: 'index:rebuild', arguments: {{ name: {name}, way: '' }} }}]"),
                _ => client.StartAsync("tasks: [{ id: a, wait_for: { event: open } }]"),
            });
            if (way == "gate") Gate.SetResult(work);
            await work.ResultAsync();
        }
    }

    public sealed class Refresh(WorkflowContext wf)
    {
        [SwimWorkflow("refresh")]
        public Task RunAsync(string name) => wf.CallAsync("index:rebuild", new { name, way = "" });
    }
}
