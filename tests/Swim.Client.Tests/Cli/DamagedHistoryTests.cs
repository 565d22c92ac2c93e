using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Cli;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli;

/// <summary>The ways out for a real node that has the only copy of its history.</summary>
[Trait("Speed", "Slow")]
public sealed class DamagedHistoryTests : IDisposable
{
    private const int Jobs = 8;

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-damaged-");

    private string Data => Path.Combine(_home.FullName, "data");

    private NodeOptions Options =>
        new() { DataDirectory = Data, HistoryAfterMib = 0, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.None };

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_runs_of_missing_files_are_left_out_of_a_backup_and_then_given_up()
    {
        await SealJobsAsync();
        foreach (var file in Directory.GetFiles(Data, "history-*")) File.Delete(file);
        int leftOut;
        await using (var node = await NodeHost.StartAsync(Options))
        {
            Assert.Contains("swim log drop-unreadable", (await BackUpAsync(node)).Error, StringComparison.Ordinal);
            var skipped = JsonNode.Parse((await BackUpAsync(node, "--skip-unreadable")).Out)!;
            leftOut = (int)skipped["left_out"]!;
            // The log still has those that were sealed after the checkpoint.
            Assert.InRange(leftOut, 1, Jobs);
            Assert.Equal(Jobs - leftOut, (int)skipped["workflows"]!);
            Assert.Contains("in use", (await CliRun.OfAsync(["log", "drop-unreadable", Data])).Error, StringComparison.Ordinal);
        }

        Assert.StartsWith($"{leftOut} unreadable workflows", (await CliRun.OfAsync(["log", "drop-unreadable", Data])).Out, StringComparison.Ordinal);

        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync(["log", "verify", Data])).ExitCode);
        await using var mended = await NodeHost.StartAsync(Options);
        var whole = JsonNode.Parse((await BackUpAsync(mended)).Out)!;
        Assert.Equal((Jobs - leftOut, 0), ((int)whole["workflows"]!, (int)whole["left_out"]!));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Sealed_runs_outlive_the_loss_of_their_index()
    {
        // A pause is stored in the system bucket, which has the last file of the checkpoint to itself.
        await using (var first = await NodeHost.StartAsync(Options))
            Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync(["pool", "pause", "mail", $"--server=127.0.0.1:{first.GrpcPort}"])).ExitCode);
        var ids = await SealJobsAsync();
        Assert.Single(Directory.GetFiles(Data, "state-40-*.part"));
        foreach (var file in Directory.GetFiles(Data, "state-*.part")) File.Delete(file);

        await using var node = await NodeHost.StartAsync(Options with { AcceptLogDamage = true });

        using var client = ClientOf(node);
        foreach (var id in ids) Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(id)).State);
        Assert.Equal(Jobs, (int)JsonNode.Parse((await BackUpAsync(node)).Out)!["workflows"]!);
    }

    private static SwimClient ClientOf(NodeHost node) => new(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });

    private Task<CliRun> BackUpAsync(NodeHost node, params string[] options) =>
        CliRun.OfAsync(["backup", Path.Combine(_home.FullName, "backup"), "-o", "json", $"--server=127.0.0.1:{node.GrpcPort}", .. options]);

    // They are so large that sealing them makes a checkpoint due.
    private async Task<List<string>> SealJobsAsync()
    {
        await using var node = await NodeHost.StartAsync(Options);
        using var client = ClientOf(node);
        var job = new SubmitWorkflowRequest { Document = $"tasks: [{{ id: a, tool: 'builtin:echo', arguments: {{ value: {new string('x', 60_000)} }} }}]" };
        var ids = new List<string>();
        while (ids.Count < Jobs) ids.Add((await client.RunAsync(job)).WorkflowId);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{node.HttpPort}") };
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!await IsSealedAsync()) await Task.Delay(100, limit.Token);
        return ids;

        async Task<bool> IsSealedAsync() => File.Exists(Path.Combine(Data, "checkpoint"))
            && (await http.GetStringAsync(new Uri("/metrics", UriKind.Relative))).Contains($"swim_history_workflows {Jobs}", StringComparison.Ordinal);
    }
}
