using System.Diagnostics;
using System.Text.Json.Nodes;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Disk;
using Swim.Node.Tests.Disk;
using Swim.Node.Tests.Hosting;
using Swim.V1;
using Xunit;
using Xunit.Abstractions;
using Task = System.Threading.Tasks.Task;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Tests.Recovery;

/// <summary>Fills a real node until it rejects work, and restores its backup with the heap that the check reports.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class FullNodeRestoreTests(ITestOutputHelper output) : IDisposable
{
    private const string Job = "tasks: [{ id: swim-job, tool: 'builtin:echo', arguments: { value: 1 } }]";
    private const string DelayedJob = """
        tasks:
          - { id: delay, wait_for: { delay: 30d } }
          - { id: swim-job, depends_on: [delay], tool: 'builtin:echo', arguments: { value: 1 } }
        """;

    private readonly LimitedNode _node = new();
    private readonly LimitedNode _restored = new();
    private readonly TemporaryDirectory _files = new();
    private readonly List<ulong> _trees = [];

    private string Backup => _files["backup"];

    public void Dispose()
    {
        using (_files)
        using (_restored)
            _node.Dispose();
    }

    [Theory]
    [InlineData("delayed jobs")]
    [InlineData("continuations")]
    [InlineData("waiting methods")]
    [InlineData("schedules")]
    [InlineData("large values and history")]
    [Trait("Speed", "Long")]
    public async Task A_full_node_is_restored_and_started_with_no_more_memory_than_it_had(string content)
    {
        await _node.StartAsync();
        var first = (await _node.Client.StartAsync(DelayedJob)).Id;
        await FillAsync(content, first).WaitAsync(LimitedNode.Patience);
        var heldBytes = (await _node.Client.StatusAsync()).MemoryHeldBytes;
        await using (var file = File.Create(Backup))
            Assert.Equal(0, (await _node.Client.BackupReadableAsync(file).WaitAsync(LimitedNode.Patience)).LeftOut);
        _node.Kill();
        var digests = DigestsIn(_node.DataDirectory);

        var check = await CommandResult.OfSwimAsync(LimitedNode.HeapBytes, "restore", Backup, "--check", "--output=json");
        output.WriteLine($"The workflows took {heldBytes} bytes. {check}");
        var neededBytes = (long)JsonNode.Parse(check.Out)!["memory_needed_bytes"]!;
        Assert.InRange(neededBytes, heldBytes / 2, LimitedNode.HeapBytes);
        if (content == "delayed jobs") Assert.Matches(@"It needs a heap of \d+ MiB.* has 64 MiB", (await RestoreAsync(64 << 20)).Error);


        _restored.HeapLimit = neededBytes;
        await _restored.RestoreAsync(Backup, "restored");
        Assert.Equal(digests, DigestsIn(_restored.DataDirectory));
        await _restored.StartAsync("--cluster", "restored");
        await _restored.Client.ResumeClusterAsync();

        // Schedules can fill a node until it rejects every change but a deletion, and the restored node is just as full.
        for (var number = 0; content == "schedules" && number < 700; number++)
            await _restored.Client.DeleteScheduleAsync(new() { Name = $"s{number}" });
        await _restored.Client.RescheduleAsync(new() { WorkflowId = first });
        Assert.Equal(WorkflowState.Succeeded, (await _restored.Client.Workflow(first).EndAsync().WaitAsync(LimitedNode.Patience)).State);
    }

    // Covers only the finished trees, because other workflows can change after the backup.
    private List<UInt128> DigestsIn(string directory)
    {
        if (_trees.Count == 0) return [];
        var store = StoredBuckets.Read(ReadOnlyDirectory.Open(directory)).Store;
        return _trees.ConvertAll(place =>
        {
            var bucket = store.Find(Buckets.BucketOf(place))!;
            store.ArchiveRecovery.LoadAt(bucket, [place]);
            return bucket.Workflows.Where(cells => cells.RootId.Place == place).SelectMany(static cells => cells.All)
                .Aggregate(UInt128.Zero, static (digest, cell) => digest ^ cell.WideDigest);
        });
    }

    private static string JsonString(int length) => $"\"{new string('x', length)}\"";

    private static async Task RepeatUntilFullAsync(Func<Task> submit)
    {
        var rejection = await Assert.ThrowsAsync<SwimException>(async () =>
        {
            for (var time = Stopwatch.StartNew(); time.Elapsed < LimitedNode.Patience;) await submit();
        });
        Assert.Equal("MEMORY_FULL", rejection.Code);
    }

    private Task<CommandResult> RestoreAsync(long heapBytes) =>
        CommandResult.OfSwimAsync(heapBytes, "restore", Backup, "--data", _files["data"], "--cluster=restored", "--output=json");

    // The node's own client would retry the rejection many times.
    private SwimClient CreateClient() => new(new SwimClientOptions
    {
        Servers = [new ServerAddress("127.0.0.1", new Uri($"http://{_node.Address}").Port)],
        CallTimeout = LimitedNode.Patience,
    });

    private Task FillAsync(string content, string parent) => content switch
    {
        "delayed jobs" => FillAsync(new SubmitWorkflowRequest { Document = DelayedJob }, batchSize: 500),
        "continuations" => FillAsync(new SubmitWorkflowRequest { Document = Job, After = parent }, batchSize: 500),
        "waiting methods" => FillWithMethodsAsync(),
        "schedules" => FillWithSchedulesAsync(),
        _ => FillWithHistoryAsync(),
    };

    private async Task FillAsync(SubmitWorkflowRequest request, int batchSize)
    {
        using var channel = GrpcChannel.ForAddress($"http://{_node.Address}");
        var grpc = new V1.Workflows.WorkflowsClient(channel);
        var batch = new SubmitWorkflowsRequest { Entries = { Enumerable.Repeat(new BatchEntry { Request = request }, batchSize) } };
        while (true)
        {
            try
            {
                if ((await grpc.SubmitWorkflowsAsync(batch)).Answers.Any(static answer => answer.Error?.Code == "MEMORY_FULL")) return;
            }
            catch (RpcException busy) when (busy.StatusCode == StatusCode.ResourceExhausted)
            {
                await Task.Delay(50);
            }
        }
    }

    private async Task FillWithMethodsAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimWorker(_node.Address).AddWorkflows<Review>();
        using var worker = builder.Build();
        await worker.StartAsync();
        using var client = CreateClient();
        var text = new string('x', 10_000);
        await RepeatUntilFullAsync(() =>
            Task.WhenAll(Enumerable.Range(0, 16).Select(_ => client.EnqueueAsync((Review review) => review.RunAsync(text)))));
        await worker.StopAsync();
    }

    private async Task FillWithSchedulesAsync()
    {
        using var client = CreateClient();
        var count = 0;
        var input = JsonString(50_000);
        await RepeatUntilFullAsync(() =>
            client.CreateScheduleAsync(new() { Name = $"s{count++}", Cron = "@every 24h", Document = Job, InputJson = input }));
    }

    // The trees are in neighboring buckets, so the backup interleaves their pages. Together they are as large as the heap.
    private async Task FillWithHistoryAsync()
    {
        const string Tree = "tasks: [{ id: t, foreach: '${{ range(500) }}', tool: 'builtin:echo', arguments: { value: $INDEX $INPUT } }]";
        var keys = Enumerable.Range(0, 100_000).Select(static number => $"k{number}")
            .Where(static key => Buckets.BucketOf(WorkflowId.PlaceOf("default", key)) >= Buckets.Count - 16);
        foreach (var key in keys.Take(5))
        {
            var tree = await _node.Client.RunAsync(new() { Document = Tree, IdempotencyKey = key, InputJson = JsonString(50_000) });
            Assert.Equal(WorkflowState.Succeeded, tree.State);
            _trees.Add(WorkflowId.PlaceOf("default", key));
        }

        await FillAsync(new SubmitWorkflowRequest { Document = DelayedJob, InputJson = JsonString(500_000) }, batchSize: 1);
    }

    public sealed class Review(WorkflowContext wf)
    {
        [SwimWorkflow("review")]
        public async Task<string> RunAsync(string text) => text + await wf.WaitForAsync(new SwimEvent<string>("comment"));
    }
}
