using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Cli;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Trust;

namespace Swim.Conformance.Tests.Markers;

/// <summary>Three real nodes with TLS that archive runs at once, and a worker for each language. It collects all of their logs.</summary>
internal sealed class MarkerCluster : IAsyncDisposable, ILoggerProvider, ILogger
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private const int NodeCount = 3;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swim-marker-");
    private readonly Authority _authority = new(new EncryptionKey(RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes)));
    private readonly ConcurrentQueue<string> _log = new();
    private readonly List<NodeHost> _nodes = [];
    private readonly List<TestProgram> _programs = [];
    private readonly ILoggerFactory _loggers;
    private IHost? _worker;

    public MarkerCluster() => _loggers = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Debug).AddProvider(this));

    public IReadOnlyList<NodeHost> Nodes => _nodes;

    public IEnumerable<string> DataDirectories => Enumerable.Range(0, NodeCount).Select(DirectoryOf);

    /// <summary>A client that may do and see everything.</summary>
    public SwimClient Client => _worker!.Services.GetRequiredService<SwimClient>();

    public string Logs => string.Join('\n', _log.Concat(_programs.Select(static program => program.FullLog)));

    private string Server => $"127.0.0.1:{_nodes[0].GrpcPort}";

    public async Task UntilAsync(Func<Task<bool>> holds, [CallerArgumentExpression(nameof(holds))] string what = "")
    {
        for (var end = Environment.TickCount64 + Timeout.TotalMilliseconds; !await holds(); await Task.Delay(100))
        {
            if (Environment.TickCount64 > end) Assert.Fail($"Not in time: {what}\n{await SwimAsync("admin", "list", "--limit", "100")}");
        }
    }

    public async Task StartAsync(Action<SwimBuilder> addHandlers)
    {
        for (var node = 0; node < NodeCount; node++) await StartNodeAsync(node);
        await UntilAsync(() => Task.FromResult(_nodes.TrueForAll(static node => node.PlansAmong == NodeCount)));
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Debug).AddProvider(this);
        addHandlers(builder.Services.AddSwimWorker(Server));
        builder.Services.AddSwimClient(options => options.Token = TokenOf("admin"));
        await (_worker = builder.Build()).StartAsync();
        Language[] languages = [Language.TypeScript, Language.Python];
        foreach (var (language, node) in languages.Zip(_nodes.Skip(1)))
        {
            var environment = new Dictionary<string, string>
            {
                ["CONFORMANCE_MODE"] = "marker",
                ["SWIM_SERVER"] = $"127.0.0.1:{node.GrpcPort}",
                ["SWIM_TOKEN"] = TokenOf("admin"),
            };
            _programs.Add(await TestProgram.StartAsync(language, environment, static _ => Task.CompletedTask));
        }
    }

    public string TokenOf(string grants) => _authority.Sign(
        new(ClusterToken.UserPrefix, ClusterToken.NewId(), DateTimeOffset.UtcNow.AddDays(1)) { Name = "ada", Grants = grants });

    public HttpClient CreateHttpClient(string grants)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        (handler.SslOptions.CertificateChainPolicy = NodeCertificateCheck.OfflinePolicy()).CustomTrustStore.Add(_authority.Root);
        return new HttpClient(handler) { Timeout = Timeout, DefaultRequestHeaders = { Authorization = new("Bearer", TokenOf(grants)) } };
    }

    /// <summary>Runs the <c>swim</c> command, and returns its output followed by its exit code.</summary>
    public async Task<string> SwimAsync(string grants, params string[] words)
    {
        using var output = new StringWriter();
        var token = TokenOf(grants);
        var terminal = new Terminal(
            static () => Stream.Null, output, output, name => name switch { "SWIM_SERVER" => Server, "SWIM_TOKEN" => token, _ => null });
        var exitCode = await CommandLine.RunAsync([.. words, "--timeout", "3m"], terminal, CancellationToken.None);
        return $"{output}exit code {exitCode}";
    }

    public async Task StopAsync()
    {
        foreach (var program in _programs) await program.DisposeAsync();
        _programs.Clear();
        if (_worker is not null) await _worker.StopAsync();
        _worker?.Dispose();
        _worker = null;
        await Task.WhenAll(_nodes.Select(static node => node.StopAsync()));
        _nodes.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _loggers.Dispose();
        _root.Delete(recursive: true);
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    void IDisposable.Dispose()
    {
        // The log outlives the nodes and the worker.
    }

    IDisposable? ILogger.BeginScope<TState>(TState state)
    {
        _log.Enqueue(string.Join(' ', [state, .. state as IEnumerable<KeyValuePair<string, object?>> ?? []]));
        return null;
    }

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue(string.Join(
            ' ', [formatter(state, exception), exception, .. state as IEnumerable<KeyValuePair<string, object?>> ?? []]));

    private string DirectoryOf(int node) => Path.Combine(_root.FullName, $"n{node}");

    private async Task StartNodeAsync(int node)
    {
        var keys = Path.Combine(_root.FullName, $"keys{node}");
        KeysFile.Write(keys, KeyRing.Of(_authority.Key));
        var options = new NodeOptions
        {
            Name = $"n{node}",
            DataDirectory = DirectoryOf(node),
            GrpcPort = 0,
            HttpPort = 0,
            UdpPort = 0,
            Seeds = [.. _nodes.Select(static seed => new HostPort("127.0.0.1", seed.GrpcPort))],
            Tls = TlsMode.On,
            KeysFile = keys,
            LogSegmentBytes = 1 << 20,
            HistoryAfterMib = 0,
        };
        _nodes.Add(await NodeHost.StartAsync(options, _loggers, CancellationToken.None));
    }
}
