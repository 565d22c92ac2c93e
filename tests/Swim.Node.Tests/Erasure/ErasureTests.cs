using System.Text;
using Microsoft.Extensions.Logging;
using Swim.Client;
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
    private readonly string _marker = $"m{Guid.NewGuid():N}", _kept = $"k{Guid.NewGuid():N}";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.Keys.ToList()) await StopAsync(node);
        _root.Delete(recursive: true);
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
        await StartAsync(0, archives: true);
        await SubmitAsync(_marker);
        var kept = await SubmitAsync(_kept);
        // A few runs are too little for a file.
        for (var run = 0; run < 20; run++) await SubmitAsync($"other{run}");
        await UntilAsync(() => Directory.GetFiles(DirectoryOf(0), "history-*").Length > 0);
        await StopAsync(0);
        Assert.Contains(FilesWith(0, _marker), static name => HistoryFile.NumberOf(name) is not null);
        await StartAsync(0, archives: true);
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
    private async Task<string> SubmitAsync(string text)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", _nodes[0].GrpcPort)] });
        var response = await client.SubmitAsync(new V1.SubmitWorkflowRequest
        {
            Document = $"tasks: [{{ id: mail, foreach: [{text}, $INPUT.to], tool: 'builtin:echo', arguments: {{ value: $ITEM }} }}]",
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
            .Where(path => File.ReadAllBytes(path).AsSpan().IndexOf(bytes) >= 0).Select(static path => Path.GetFileName(path)).ToList();
        using var disk = LinuxDisk.OpenDirectory(directory);
        var history = new HistoryDisk(disk, 0);
        found.AddRange(history.ReadTables().ToList()
            .Where(file => Enumerable.Range(0, file.Table!.BlockEnds.Count)
                .Any(block => history.ReadBlock(file, block).AsSpan().IndexOf(bytes) >= 0))
            .Select(static file => file.Name));
        return found;
    }
}
