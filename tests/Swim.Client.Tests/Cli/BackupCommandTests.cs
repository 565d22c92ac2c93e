using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Cli;
using Swim.Core.State;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli;

/// <summary><c>swim backup</c>, <c>restore</c> and <c>cluster resume</c> with real nodes and files.</summary>
[Trait("Speed", "Slow")]
public sealed class BackupCommandTests(BackupCommandTests.Shop shop) : IClassFixture<BackupCommandTests.Shop>, IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-restore-");

    private string Data => Path.Combine(_home.FullName, "data");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public async Task The_file_is_private_and_has_the_checksum_that_was_printed()
    {
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(shop.File))), (string?)shop.Printed["sha256"]);
        Assert.Equal((2, "shop"), ((int?)shop.Printed["workflows"], (string?)shop.Printed["cluster"]));
        Assert.Equal([shop.File], Directory.GetFiles(Path.GetDirectoryName(shop.File)!));
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(shop.File));
        var check = await CliRun.OfAsync(["restore", shop.File, "--check"]);
        Assert.Equal((0, ""), (check.ExitCode, check.Error));
        Assert.Contains((string)shop.Printed["sha256"]!, check.Out, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_restored_node_starts_only_under_its_name_and_is_paused_until_the_resume()
    {
        var restore = await RestoreAsync(shop.File);
        Assert.Equal((0, ""), (restore.ExitCode, restore.Error));
        Assert.Matches("workflows +2, 1 of them open", restore.Out);
        var refusal = await Assert.ThrowsAsync<DiskException>(() => StartAsync(Data, "shop"));
        Assert.Contains("--cluster shop-2", refusal.Message, StringComparison.Ordinal);

        await using var node = await StartAsync(Data, "shop-2");
        using var client = ClientOf(node);
        var server = $"--server=127.0.0.1:{node.GrpcPort}";
        Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(shop.Ended)).State);
        await client.SignalAsync(new SignalWorkflowRequest { WorkflowId = shop.Open, Name = "go" });
        Assert.Matches("paused +after a restore", (await CliRun.OfAsync(["status", server])).Out);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{node.HttpPort}") };
        Assert.Contains("restored and is paused", await http.GetStringAsync(new Uri("/", UriKind.Relative)), StringComparison.Ordinal);
        Assert.Contains("swim_cluster_paused 1", await http.GetStringAsync(new Uri("/metrics", UriKind.Relative)), StringComparison.Ordinal);
        Assert.Equal(WorkflowState.Running, (await client.GetAsync(shop.Open)).State);

        Assert.Equal("The cluster is resumed.", (await CliRun.OfAsync(["cluster", "resume", server])).Out.Trim());
        Assert.Equal(0, (await CliRun.OfAsync(["get", shop.Open, "--wait", server])).ExitCode);
        Assert.Equal("The cluster is not paused.", (await CliRun.OfAsync(["cluster", "resume", server])).Out.Trim());
        Assert.Contains("in use", (await RestoreAsync(shop.File)).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cut", "cut short")]
    [InlineData("flipped", "damaged")]
    [InlineData("text", "not a file of 'swim backup'")]
    [InlineData("missing", "there is no such file")]
    public async Task A_file_that_is_not_whole_changes_nothing(string harm, string words)
    {
        var (bytes, file) = (await File.ReadAllBytesAsync(shop.File), Path.Combine(_home.FullName, "harmed.swimb"));
        if (harm == "flipped") bytes[^9] ^= 1;
        if (harm != "missing") await File.WriteAllBytesAsync(file, harm switch { "cut" => bytes[..^1], "text" => "name: x"u8.ToArray(), _ => bytes });

        var run = await RestoreAsync(file);

        Assert.Equal((ExitCode.BadInput, false), (run.ExitCode, Directory.Exists(Data)));
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_old_name_a_directory_with_files_and_missing_options_are_refused()
    {
        Assert.Contains("another name", (await RestoreAsync(shop.File, "shop")).Error, StringComparison.Ordinal);
        Assert.Contains("--data DIR", (await CliRun.OfAsync(["restore", shop.File])).Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
        var notes = Path.Combine(Directory.CreateDirectory(Data).FullName, "notes.txt");
        await File.WriteAllTextAsync(notes, "mine");
        Assert.Contains("it has the file notes.txt", (await RestoreAsync(shop.File)).Error, StringComparison.Ordinal);
        Assert.Equal([notes], Directory.GetFiles(Data));
    }

    [Fact]
    public async Task No_node_starts_from_half_a_restore_and_another_restore_replaces_it()
    {
        Assert.Equal(0, (await RestoreAsync(shop.File)).ExitCode);
        File.Move(Path.Combine(Data, "restored"), Path.Combine(Data, "restoring"));
        var refusal = await Assert.ThrowsAsync<DiskException>(() => StartAsync(Data, "shop-2"));
        Assert.Contains("unfinished restore", refusal.Message, StringComparison.Ordinal);

        Assert.Equal(0, (await RestoreAsync(shop.File, "shop-3")).ExitCode);

        await using var node = await StartAsync(Data, "shop-3");
        using var client = ClientOf(node);
        Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(shop.Ended)).State);
    }

    [Theory]
    [InlineData("shop.swimb")]
    [InlineData("keys")]
    [InlineData("state-of-the.part")]
    public async Task Beside_half_a_restore_no_other_file_is_deleted(string name)
    {
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Data).FullName, "restoring"), "");
        File.Copy(shop.File, Path.Combine(Data, name));

        Assert.Contains($"it has the file {name}", (await RestoreAsync(shop.File)).Error, StringComparison.Ordinal);
        Assert.Equal(2, Directory.GetFiles(Data).Length);
    }

    [Fact]
    public async Task A_backup_into_a_pipe_fails_if_its_reader_has_ended()
    {
        var terminal = new Terminal(static () => Stream.Null, TextWriter.Null, TextWriter.Null, static _ => null) { OutBytes = static () => Stream.Null };
        string[] args = ["backup", "-", $"--server={shop.Server}"];
        Assert.Equal(0, await CommandLine.RunAsync(args, terminal, default));

        var closed = terminal with { OutClosed = static () => new CancellationToken(canceled: true) };
        Assert.Equal(ExitCode.Failed, await CommandLine.RunAsync(args, closed, default));
    }

    [Fact]
    public async Task A_backup_that_fails_leaves_the_last_one_alone()
    {
        var file = Path.Combine(_home.FullName, "shop.swimb");
        await File.WriteAllTextAsync(file, "the last one");

        var run = await CliRun.OfAsync(["backup", file, $"--server={shop.Server}"], interrupted: new CancellationToken(canceled: true));

        Assert.Equal((ExitCode.Interrupted, "the last one"), (run.ExitCode, await File.ReadAllTextAsync(file)));
        Assert.Equal([file], Directory.GetFiles(_home.FullName));
        var nowhere = await CliRun.OfAsync(["backup", Path.Combine(Data, "x.swimb"), $"--server={shop.Server}"]);
        Assert.Contains("its directory does not exist", nowhere.Error, StringComparison.Ordinal);
        if (OperatingSystem.IsWindows()) return;
        Assert.Contains("is a device", (await CliRun.OfAsync(["backup", "/dev/fd/99", $"--server={shop.Server}"])).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_terminal_is_shown_the_progress()
    {
        var screen = new Screen(static () => new ScreenSize(80, 24), IsPlain: true, IsUnicode: false);
        var run = await CliRun.OnAsync(screen, ["backup", Path.Combine(_home.FullName, "shop.swimb"), $"--server={shop.Server}"]);
        Assert.Equal(0, run.ExitCode);
        Assert.Matches("(?s)Backing up: 10%.*Backing up: 50%.*Backing up: 100%", run.Error);
    }

    private static Task<NodeHost> StartAsync(string data, string cluster) => NodeHost.StartAsync(
        new NodeOptions { DataDirectory = data, Cluster = cluster, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.Error });

    private static SwimClient ClientOf(NodeHost node) => new(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });

    private Task<CliRun> RestoreAsync(string file, string cluster = "shop-2") => CliRun.OfAsync(["restore", file, "--data", Data, "--cluster", cluster]);

    /// <summary>A node with one ended and one open workflow, and a backup of it.</summary>
    public sealed class Shop : IAsyncLifetime
    {
        private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-backup-");
        private NodeHost _node = null!;

        public string File => Path.Combine(_home.FullName, "shop.swimb");

        public string Server => $"127.0.0.1:{_node.GrpcPort}";

        public string Ended { get; private set; } = "";

        public string Open { get; private set; } = "";

        public JsonNode Printed { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            _node = await StartAsync(Path.Combine(_home.FullName, "data"), "shop");
            using var client = ClientOf(_node);
            Ended = (await client.RunAsync(new() { Document = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" })).WorkflowId;
            Open = (await client.SubmitAsync(new SubmitWorkflowRequest { Document = "tasks: [{ id: a, wait_for: { event: go } }]" })).WorkflowId;
            var run = await CliRun.OfAsync(["backup", File, $"--server={Server}", "-o", "json"]);
            Assert.Equal((0, ""), (run.ExitCode, run.Error));
            Printed = JsonNode.Parse(run.Out)!;
        }

        public async Task DisposeAsync()
        {
            await _node.DisposeAsync();
            _home.Delete(recursive: true);
        }
    }
}
