using System.Text;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Tests.Language;
using Xunit;

namespace Swim.Node.Tests.Erasure;

/// <summary>Deleted data leaves the files of real nodes.</summary>
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class ErasureTests : IAsyncLifetime
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swim-test-");
    private readonly Dictionary<int, NodeHost> _nodes = [];
    private readonly SkippingClock _clock = new();
    private readonly string _marker = $"m{Guid.NewGuid():N}", _kept = $"k{Guid.NewGuid():N}";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.Keys.ToList()) await StopAsync(node);
        _root.Delete(recursive: true);
    }

    [Fact]
    public async Task A_quiet_node_erases_its_log_checkpoint_and_rate_limit_keys_within_an_hour()
    {
        await StartAsync(0);
        var id = await SubmitAsync(_marker, $"rate: {{ key: {_marker}, max: 10/min }},");
        await SubmitAsync(_kept);
        // The erasure writes a checkpoint, and the next run is only in the log.
        await SwimAsync(0, "erase", "--key", "no-such-key", "--yes");
        var logged = await SubmitAsync($"{_marker}2");
        var rateStarts = Path.Combine(DirectoryOf(0), RateStartFile.Name);
        await UntilAsync(() => File.Exists(rateStarts));
        var files = Directory.GetFiles(DirectoryOf(0)).Where(path => Path.GetExtension(path) is ".log" or ".part")
            .Where(path => Contains(path, _marker)).ToList();
        Assert.Equal([".log", ".part"], files.Select(Path.GetExtension).Distinct().Order());
        await SwimAsync(0, "delete", id);
        await SwimAsync(0, "delete", logged);

        await SkipAsync(TimeSpan.FromMinutes(59));
        await UntilAsync(() => !files.Exists(File.Exists) && new FileInfo(rateStarts).Length == 0);

        await StopAsync(0);
        Assert.Empty(FilesWith(0, _marker));
        Assert.NotEmpty(FilesWith(0, _kept));
    }

    [Fact]
    public async Task A_quiet_node_erases_its_history_files_within_a_day()
    {
        var (id, kept, history) = await ArchiveAsync();
        await SwimAsync(0, "delete", id);

        // The rewrite takes real time too, so the clock continues in small steps. The wait's timeout limits them to 200 minutes in total.
        await SkipAsync(TimeSpan.FromHours(20.5));
        await UntilAsync(() =>
        {
            _clock.Skip(TimeSpan.FromSeconds(10));
            return !File.Exists(Path.Combine(DirectoryOf(0), history));
        });

        Assert.Contains(_kept, await SwimAsync(0, "get", kept, "--input"));
        await StopAsync(0);
        Assert.Empty(FilesWith(0, _marker));
    }

    [Fact]
    public async Task A_restart_erases_what_was_deleted_before_it()
    {
        await StartAsync(0);
        var (id, kept) = (await SubmitAsync(_marker), await SubmitAsync(_kept));
        await SwimAsync(0, "delete", id);
        await StopAsync(0);
        Assert.NotEmpty(FilesWith(0, _marker));

        await StartAsync(0);
        await UntilAsync(() => !File.Exists(Path.Combine(DirectoryOf(0), Segment.NameOf(1))));
        await StopAsync(0);

        Assert.Empty(FilesWith(0, _marker));
        await StartAsync(0);
        Assert.Contains(_kept, await SwimAsync(0, "get", kept, "--input"));
    }

    [Fact]
    public async Task An_erasure_rewrites_history_files_and_fails_while_a_run_is_open()
    {
        var (_, kept, _) = await ArchiveAsync();
        var open = (await SwimAsync(0, "enqueue", "nobody:serves", "--delay", "1h", "--label", $"customer={_marker}"))[..32];

        Assert.Contains("To erase these 2,", await SwimAsync(0, "erase", "--label", $"customer={_marker}"));
        Assert.Contains($"{open}  WORKFLOW_RUNNING", await EraseAsync(1));
        await SwimAsync(0, "cancel", open);
        Assert.Contains("erase: 1 deleted, 0 remaining", await EraseAsync(0));

        Assert.Contains(_kept, await SwimAsync(0, "get", kept, "--input"));
        await StopAsync(0);
        Assert.Empty(FilesWith(0, _marker));
        Assert.NotEmpty(FilesWith(0, _kept));
    }

    [Fact]
    public async Task An_erasure_names_a_member_that_is_down_and_completes_once_it_is_back()
    {
        for (var node = 0; node < 3; node++) await StartAsync(node);
        await SubmitAsync(_marker);
        await SwimAsync(0, "erase", "--key", "no-such-key", "--yes");
        await StopAsync(2);
        Assert.NotEmpty(FilesWith(2, _marker));

        Assert.Contains("n2: not erased. It is down", await EraseAsync(3));
        await StartAsync(2);
        Assert.Contains("n2: erased", await EraseAsync(0));

        for (var node = 0; node < 3; node++) await StopAsync(node);
        for (var node = 0; node < 3; node++) Assert.Empty(FilesWith(node, _marker));
    }

    [Fact]
    public async Task An_erasure_needs_a_filter_and_names_files_that_it_cannot_rewrite()
    {
        await StartAsync(0);
        await File.WriteAllTextAsync(Path.Combine(DirectoryOf(0), "damaged-00.part"), _marker);

        Assert.Contains("Select the workflows", await SwimAsync(2, "erase", "--yes"));
        Assert.Contains("n0: not erased. Its data directory has 'damaged-'", await EraseAsync(3));
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition()) await Task.Delay(50, limit.Token);
    }

    // A running node has its files open for writing.
    private static bool Contains(string path, string text)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var content = new byte[file.Length];
        file.ReadExactly(content);
        return content.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;
    }

    // The state loop fires its due timers between two turns, so each step waits until the loop has started a turn after them.
    private async Task SkipAsync(TimeSpan duration)
    {
        const int Steps = 60;
        for (var step = 0; step < Steps; step++)
        {
            _clock.Skip(duration / Steps);
            for (var turn = 0; turn < 2; turn++)
            {
                await _nodes[0].Parts.State.InspectRingAsync(static (placement, _) => placement);
                await Task.Delay(1);
            }
        }
    }

    // Leaves a running node that has the marker in a history file. Returns the IDs of both runs, and that file's name.
    private async Task<(string Marked, string Kept, string File)> ArchiveAsync()
    {
        await StartAsync(0, archives: true);
        var (marked, kept) = (await SubmitAsync(_marker), await SubmitAsync(_kept));
        // A few runs are too little for a file.
        for (var run = 0; run < 20; run++) await SubmitAsync($"other{run}");
        await UntilAsync(() => Directory.GetFiles(DirectoryOf(0), "history-*").Length > 0);
        // The erasure writes a checkpoint, which refers to the file after the restart.
        await SwimAsync(0, "erase", "--key", "no-such-key", "--yes");
        await StopAsync(0);
        var file = FilesWith(0, _marker).First(static name => HistoryFile.NumberOf(name) is not null);
        await StartAsync(0, archives: true);
        return (marked, kept, file);
    }

    private string DirectoryOf(int node) => Path.Combine(_root.FullName, $"n{node}");

    private async Task StartAsync(int node, bool archives = false)
    {
        var options = new NodeOptions
        {
            DataDirectory = DirectoryOf(node),
            GrpcPort = 0,
            HttpPort = 0,
            UdpPort = 0,
            Name = $"n{node}",
            LogSegmentBytes = 1 << 20,
            Seeds = node == 0 ? [] : [new HostPort("127.0.0.1", _nodes[0].GrpcPort)],
            LogLevel = LogLevel.Error,
            Clock = _clock,
        };
        _nodes[node] = await NodeHost.StartAsync(archives ? options with { HistoryAfterMib = 0 } : options);
        await UntilAsync(() => _nodes.Values.All(host =>
            host.Parts.NotReadyReason is null && host.Parts.Members.Count(static member => member.IsLive) == _nodes.Count));
    }

    private async Task StopAsync(int node)
    {
        if (_nodes.Remove(node, out var host)) await host.StopAsync();
    }

    private async Task<string> SwimAsync(int exitCode, params string[] words)
    {
        var (code, printed, error) = await TwoNodes.SwimAtAsync($"127.0.0.1:{_nodes[0].GrpcPort}", words);
        Assert.True(code == exitCode, $"{code}: {error}{printed}");
        return printed + error;
    }

    private Task<string> EraseAsync(int exitCode) => SwimAsync(exitCode, "erase", "--label", $"customer={_marker}", "--yes");

    // The text is in the document, the input, a child's result, the key, a label and a header.
    private async Task<string> SubmitAsync(string text, string limit = "")
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", _nodes[0].GrpcPort)] });
        var response = await client.SubmitAsync(new V1.SubmitWorkflowRequest
        {
            Document =
                $"tasks: [{{ id: mail, {limit} foreach: [{text}, $INPUT.to], tool: 'builtin:echo', arguments: {{ value: $ITEM }} }}]",
            InputJson = $$"""{ "to": "{{text}}" }""",
            IdempotencyKey = text,
            Labels = { ["customer"] = text },
            Headers = { ["customer"] = text },
        });
        await SwimAsync(0, "get", response.WorkflowId, "--wait");
        return response.WorkflowId;
    }

    // Returns the files of a stopped node that contain the text, either as they are or decompressed.
    private List<string> FilesWith(int node, string text)
    {
        var (bytes, directory) = (Encoding.UTF8.GetBytes(text), DirectoryOf(node));
        var found = Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
            .Where(path => Contains(path, text)).Select(static path => Path.GetFileName(path)).ToList();
        using var disk = LinuxDisk.OpenDirectory(directory);
        var history = new HistoryDisk(disk, 0);
        found.AddRange(history.ReadTables().ToList()
            .Where(file => Enumerable.Range(0, file.Table!.BlockEnds.Count)
                .Any(block => history.ReadBlock(file, block).AsSpan().IndexOf(bytes) >= 0))
            .Select(static file => file.Name));
        return found;
    }

    /// <summary>A monotonic clock that runs in real time, and can skip ahead.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan duration) => Interlocked.Add(ref _skipped, (long)(duration.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
    }
}
