using System.Diagnostics;
using Swim.Node.Tests.Disk;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Hosting;

/// <summary>What three real nodes have accepted fits through every path under the heap that accepted it.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class LargestTreeTests : IDisposable
{
    // The loop is a child of its workflow.
    private const int WorkflowsOfTree = 2;

    private static readonly string Page = new('x', 50_000);

    private readonly LimitedNode _first = new();
    private readonly LimitedNode _second = new();
    private readonly LimitedNode _third = new();
    private readonly LimitedNode _restored = new();
    private readonly TemporaryDirectory _backups = new();
    private readonly Dictionary<string, WorkflowState> _ends = [];

    public void Dispose()
    {
        using (_backups)
        using (_restored)
        using (_third)
        using (_second)
            _first.Dispose();
    }

    // In CI, MemoryTests cover a tree's share of the memory, and the simulator's FullNodeTests cover reading large archived trees.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public async Task Trees_that_take_their_whole_share_are_run_sealed_copied_read_backed_up_and_restored()
    {
        await _first.StartAsync();
        await _second.StartAsync("--seeds", _first.Address);
        await SettleAsync(_second);

        // The first grows until its share stops it, and the others end just below.
        Assert.Contains("a quarter of the memory", (await RunAsync(700, WorkflowState.Failed)).Tasks[0].Error.Message, StringComparison.Ordinal);
        await RunAsync(600, WorkflowState.Succeeded);
        await RunAsync(600, WorkflowState.Succeeded);

        await _third.StartAsync("--seeds", _first.Address);
        await SettleAsync(_third);
        await Task.WhenAll(RunAsync(600, WorkflowState.Succeeded), RunAsync(600, WorkflowState.Succeeded));
        await _second.StartAsync("--seeds", _first.Address);
        await SettleAsync(_second);
        await Task.WhenAll(new[] { _first, _second, _third }.Select(HasAllAsync));

        await using (var file = File.Create(_backups["all"])) await _first.Client.BackupAsync(file).WaitAsync(LimitedNode.Patience);
        foreach (var node in new[] { _first, _second, _third }) node.Kill();
        await _restored.RestoreAsync(_backups["all"], "restored");
        await _restored.StartAsync("--cluster", "restored");
        await HasAllAsync(_restored);
    }

    private static async Task SettleAsync(LimitedNode node)
    {
        using var http = new HttpClient { BaseAddress = node.Http };
        await UntilAsync(async () => (await http.GetAsync(new Uri("settledz", UriKind.Relative))).IsSuccessStatusCode);
    }

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        for (var time = Stopwatch.StartNew(); !await holds(); await Task.Delay(200)) Assert.True(time.Elapsed < LimitedNode.Patience);
    }

    private async Task<Workflow> RunAsync(int elements, WorkflowState expected)
    {
        var document = $$$"""tasks: [{ id: t, foreach: "${{ range({{{elements}}}) }}", tool: "builtin:echo", arguments: { value: "$INDEX $INPUT" } }]""";
        var run = await _first.Client.StartAsync(document, Page);
        var end = await run.EndAsync().WaitAsync(LimitedNode.Patience);
        Assert.True(end.State == expected, $"{end.State}: {end.Tasks[0].Error?.Message}");
        lock (_ends) _ends[run.Id] = expected;
        return end;
    }

    // Together they are larger than the heap, so most are read from history files.
    private async Task HasAllAsync(LimitedNode node)
    {
        await UntilAsync(async () => (await node.Client.StatusAsync()).History?.Workflows >= 3 * WorkflowsOfTree);
        foreach (var (id, state) in _ends) Assert.Equal(state, (await node.Client.GetAsync(id)).State);
    }
}
