using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Cli;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

[CollectionDefinition(nameof(TwoNodes))]
public sealed class TwoNodesShared : ICollectionFixture<TwoNodes>;

/// <summary>
/// The node "files" reads secrets from a directory and has a worker; the node "variables" reads them from the environment. Each has its
/// name as a capability.
/// </summary>
public sealed class TwoNodes : IAsyncLifetime, ILoggerProvider, ILogger
{
    public const string Prefix = "TWO_NODES_SECRET_";
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly List<NodeHost> _nodes = [];
    private IHost _worker = null!;

    public string Root { get; } = Directory.CreateTempSubdirectory("swim-language-").FullName;

    public ConcurrentQueue<string> Logged { get; } = new();

    public SwimClient Client { get; private set; } = null!;

    public int HttpPort => _nodes[1].HttpPort;

    public string Server => $"127.0.0.1:{_nodes[0].GrpcPort}";

    public async Task InitializeAsync()
    {
        await StartNodeAsync("files", Directory.CreateDirectory(Path.Combine(Root, "secrets")).FullName);
        await StartNodeAsync("variables", "env:" + Prefix);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"ConnectionStrings:swim={Server}"]);
        builder.Services.AddSwimWorker().AddTask("vault:use", SecretTests.Handle);
        await (_worker = builder.Build()).StartAsync();
        Client = _worker.Services.GetRequiredService<SwimClient>();
        using var limit = new CancellationTokenSource(Patience);
        while (!await IsReadyAsync()) await Task.Delay(20, limit.Token);
    }

    public async Task DisposeAsync()
    {
        await _worker.StopAsync();
        _worker.Dispose();
        await Task.WhenAll(_nodes.Select(static node => node.StopAsync()));
        Directory.Delete(Root, recursive: true);
    }

    /// <summary>Writes a file and gives its whole path.</summary>
    public string Save(string name, string text, Encoding? encoding = null)
    {
        var path = Path.Combine(Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text, encoding ?? new UTF8Encoding(false));
        return path;
    }

    public Task<Workflow> RunAsync(string document, string input = "", string space = "") =>
        Client.RunAsync(new SubmitWorkflowRequest { Document = document, InputJson = input, Namespace = space }).WaitAsync(Patience);

    public Task<(int Code, string Out, string Error)> SwimAsync(params string[] words) => SwimAtAsync(Server, words);

    /// <summary>What a command prints that must succeed.</summary>
    public async Task<string> PrintAsync(params string[] words)
    {
        var (code, printed, error) = await SwimAsync(words);
        Assert.True(code == 0, error + printed);
        return printed;
    }

    public static async Task<(int Code, string Out, string Error)> SwimAtAsync(string? server, params string[] words)
    {
        using StringWriter output = new(), error = new();
        var terminal = new Terminal(static () => Stream.Null, output, error, name => name == "SWIM_SERVER" ? server : null);
        return (await CommandLine.RunAsync([.. words, "--timeout", "2m"], terminal, default), output.ToString(), error.ToString());
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Logged.Enqueue($"{formatter(state, exception)} {exception}");

    public void Dispose() => Logged.Clear();

    private async Task<bool> IsReadyAsync() => _nodes.TrueForAll(static node => node.IsReady)
        && (await Client.StatusAsync()).MembersAlive == 2 && (await Client.WorkersAsync()).Groups.Any(static group => group.Slots > 0);

    private async Task StartNodeAsync(string name, string secrets) => _nodes.Add(await NodeHost.StartAsync(new NodeOptions
    {
        DataDirectory = Path.Combine(Root, "data", name),
        GrpcPort = 0,
        HttpPort = 0,
        UdpPort = 0,
        Seeds = [.. _nodes.Select(static node => new HostPort("127.0.0.1", node.GrpcPort))],
        Name = name,
        Capabilities = [name],
        Slots = 8,
        AllowShell = true,
        HttpAllow = [IPNetwork.Parse("127.0.0.1/32")],
        Secrets = secrets,
        LogLevel = LogLevel.Debug,
        LogTo = [this],
    }));
}
