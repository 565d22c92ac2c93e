using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Configuration;

namespace Swim.Cluster.Tests.Pools;

/// <summary>Two nodes: the first has the pool p or the MCP server s, and the client asks the second.</summary>
internal sealed class PoolCluster : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-pools-");
    private readonly KeptLines _log = new();

    public TestCluster Nodes { get; private set; } = null!;

    public SwimClient Client { get; private set; } = null!;

    public static string Command(string mode) => $"command: dotnet, args: ['{ChildProgram.Location}', {mode}]";

    public static Task<PoolCluster> WithPoolAsync(string fields) =>
        StartAsync($"pools: {{ p: {{ {fields} }} }}", static (options, file) => options with { PoolsFile = file });

    public static Task<PoolCluster> WithServerAsync(string fields) =>
        StartAsync($"mcpServers: {{ s: {{ {fields} }} }}", static (options, file) => options with { McpServersFile = file });

    // One that has ended has no directory, even if nobody has waited for it.
    public static Task UntilGoneAsync(string process) =>
        TestCluster.UntilAsync($"process {process} ends", () => Task.FromResult(!Directory.Exists($"/proc/{process}/cwd/")));

    public void Write(string file, string text = "") => File.WriteAllText(Path.Combine(_folder.FullName, file), text);

    public int Logged(int number, string text = "") => _log.All.Count(line => line.Event == number && line.Text.Contains(text));

    public Task UntilLoggedAsync(int number, string text = "", int times = 1) =>
        TestCluster.UntilAsync($"event {number} says '{text}' {times} times", () => Task.FromResult(Logged(number, text) >= times));

    public Task UntilServedAsync(string task) => TestCluster.UntilAsync($"{task} is served", async () =>
        (await Client.WorkersAsync()).Groups.Any(group => group.Slots > 0 && group.Tasks.Contains(task)));

    public Task<WorkflowHandle> BeginAsync(string tool, string fields = "arguments: {}") => Client.StartAsync(TestApp.One(tool, fields));

    public async Task<V1.Task> RunAsync(string tool, string fields = "arguments: {}") =>
        await TestApp.EndOfAsync(await BeginAsync(tool, fields));

    public async Task<string> MetricsAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await http.GetStringAsync($"http://127.0.0.1:{Nodes[0].HttpPort}/metrics");
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Nodes.DisposeAsync();
        _log.Dispose();
        _folder.Delete(recursive: true);
    }

    private static async Task<PoolCluster> StartAsync(string text, Func<NodeOptions, string, NodeOptions> use)
    {
        var cluster = new PoolCluster();
        cluster.Write("file.yaml", text);
        cluster.Nodes = await TestCluster.StartAsync(2, (node, options) => node == 1 ? options : use(
            options with { LogTo = [cluster._log], LogLevel = LogLevel.Information },
            Path.Combine(cluster._folder.FullName, "file.yaml")));
        await cluster.Nodes.UntilPlannersAreStableAsync();
        cluster.Client = cluster.Nodes.Client(1);
        return cluster;
    }
}
