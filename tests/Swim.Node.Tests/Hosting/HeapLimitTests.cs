using Swim.Client;
using Swim.V1;
using Xunit;
using Xunit.Abstractions;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Hosting;

/// <summary>
/// A real process with a heap of 128 MiB. These hold the prices by which a node counts its memory to what the heap needs.
/// </summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class HeapLimitTests(ITestOutputHelper output) : IDisposable
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";
    private static readonly TimeSpan Patience = LimitedNode.Patience;

    private readonly LimitedNode _node = new();
    private bool _hasHistoryFiles = true;

    private SwimClient Client => _node.Client;

    public void Dispose()
    {
        _node.Dispose();
        output.WriteLine(_node.Log[^Math.Min(_node.Log.Length, 4_000)..]);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Outputs_that_would_fill_the_heap_fail_their_workflow_and_the_node_goes_on_also_after_a_restart()
    {
        await StartAsync();
        var run = await Client.StartAsync(
            """tasks: [{ id: t, foreach: "${{ range(1500) }}", tool: "builtin:echo", arguments: { value: "$INDEX $INPUT" } }]""",
            new string('x', 1_000_000));

        var end = await run.EndAsync().WaitAsync(Patience);

        Assert.Equal(WorkflowState.Failed, end.State);
        Assert.Contains("NOT_ENOUGH_MEMORY", end.Tasks[0].Error.Message, StringComparison.Ordinal);
        await StartAsync();
        Assert.Equal(WorkflowState.Failed, (await Client.Workflow(run.Id).EndAsync()).State);
        Assert.Equal(WorkflowState.Succeeded, (await (await Client.StartAsync(Echo)).EndAsync()).State);
    }

    // In CI, the simulator's FullNodeTests cover archiving on a small node, and HistoryTests cover listing archived workflows.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public async Task Ended_workflows_that_would_fill_the_heap_go_to_the_disk_and_are_there_after_a_restart()
    {
        const string Document = "tasks: [{ id: t, foreach: '${{ range(4) }}', tool: 'builtin:echo', arguments: { value: $INPUT } }]";
        await StartAsync();
        var ids = new List<string>();
        while (ids.Count < 400)
        {
            var run = await Client.StartAsync(Document, new string('x', 40_000));
            Assert.Equal(WorkflowState.Succeeded, (await run.EndAsync().WaitAsync(Patience)).State);
            ids.Add(run.Id);
        }

        await StartAsync();

        Assert.InRange((await Client.StatusAsync()).History.Workflows, 200, long.MaxValue);
        var listed = await Client.ListAsync(new() { PageSize = 1_000 });
        Assert.Equal(ids.Order(), listed.Workflows.Select(static one => one.WorkflowId).Order());
        Assert.Equal(WorkflowState.Succeeded, (await Client.GetAsync(ids[0])).State);
    }

    [Theory]
    [InlineData("{ id: t, foreach: '${{ range(300) }}', tool: 'flow:fail', arguments: { message: $INPUT } }", 10)]
    [InlineData("{ id: t, foreach: '${{ range(300) }}', tool: 'nobody:serves', arguments: { value: $INPUT } }", 10)]
    [Trait("Speed", "Long")]
    public Task A_full_node_refuses_new_work_serves_reads_and_deletes_and_opens_again(string task, int inputLength) =>
        AssertFullNodeRecoversAsync(task, inputLength);

    // In CI, MemoryTests.A_workflow_fails_at_a_quarter_of_its_smallest_owner_and_cleans_up checks that large values are counted.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public Task A_node_that_is_full_of_large_values_refuses_new_work_and_opens_again() =>
        AssertFullNodeRecoversAsync("{ id: t, foreach: '${{ range(40) }}', tool: 'builtin:echo', arguments: { value: $INPUT } }", 3_000);

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_document_that_the_heap_cannot_check_is_refused_before_it_is_read()
    {
        await StartAsync();

        var refusal = await Assert.ThrowsAsync<SwimException>(() => Client.StartAsync(Echo, new int[900_000]));

        Assert.Equal("NOT_ENOUGH_MEMORY", refusal.Code);
        var together = Enumerable.Range(0, 8).Select(async _ => await (await Client.StartAsync(Echo, new int[60_000])).EndAsync());
        Assert.All(await Task.WhenAll(together).WaitAsync(Patience), static end => Assert.Equal(WorkflowState.Succeeded, end.State));
    }

    private async Task AssertFullNodeRecoversAsync(string task, int inputLength)
    {
        _hasHistoryFiles = false;
        await StartAsync();
        var stored = new List<string>();

        var refusal = await Assert.ThrowsAsync<SwimException>(async () =>
        {
            while (stored.Count < 5_000)
            {
                var run = await _node.WatchAsync(Client.StartAsync($"tasks: [{task}]", new string('x', inputLength)));
                if (!task.Contains("nobody")) await _node.WatchAsync(run.EndAsync(), run.Id);
                stored.Add(run.Id);
            }
        });

        Assert.Equal("MEMORY_FULL", refusal.Code);
        Assert.Contains("of the 128 MiB of memory", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("retention of 7d", refusal.Message, StringComparison.Ordinal);
        await StartAsync();
        await DeleteAsync(stored.Take(stored.Count / 4));
        Assert.Equal(WorkflowState.Succeeded, (await (await Client.StartAsync(Echo)).EndAsync()).State);
    }

    private async Task DeleteAsync(IEnumerable<string> ids)
    {
        foreach (var run in ids.Select(id => Client.Workflow(id)))
        {
            await _node.WatchAsync(run.CancelAsync());
            await _node.WatchAsync(run.EndAsync(), run.Id);
            await _node.WatchAsync(Client.DeleteAsync(new DeleteWorkflowRequest { WorkflowId = run.Id }));
        }
    }

    // Kills the one before.
    private Task StartAsync() => _node.StartAsync(_hasHistoryFiles ? [] : ["--history-after-mib=1000"]);
}
