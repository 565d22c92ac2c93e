using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Tests.Disk;
using Swim.Node.Tests.Transport.Sealing;
using Swim.Node.Trust;
using Xunit;

namespace Swim.Node.Tests.Security;

/// <summary>Nodes with <c>--tls on</c> in this process, each with its own copy of one keys file.</summary>
internal sealed class ClosedCluster : IAsyncDisposable, ILoggerProvider, ILogger
{
    public const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";
    public static readonly TimeSpan AtMost = TimeSpan.FromSeconds(90);
    public static readonly Authority First = new(SealSamples.Key(1)), Second = new(SealSamples.Key(SealSamples.Fitting(2)[1]));
    private readonly SortedDictionary<int, NodeHost> _nodes = [];
    private readonly ConcurrentBag<IDisposable> _clients = [];

    public TemporaryDirectory Folder { get; } = new();

    public ConcurrentQueue<string> Lines { get; } = new();

    public NodeHost this[int node] => _nodes[node];

    public static async Task<ClosedCluster> StartAsync(int nodes, Func<NodeOptions, NodeOptions>? configure = null)
    {
        var cluster = new ClosedCluster();
        for (var node = 0; node < nodes; node++) await cluster.StartNodeAsync(node, configure);
        await cluster.UntilWholeAsync();
        return cluster;
    }

    public static ClusterToken Unsigned(string grants) =>
        new(ClusterToken.UserPrefix, ClusterToken.NewId(), DateTimeOffset.UtcNow.AddDays(9)) { Name = "ada", Grants = grants };

    public static string Token(string grants = "admin") => First.Sign(Unsigned(grants));

    public static async Task UntilAsync(
        Func<bool> holds, [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(holds))] string what = "")
    {
        for (var end = Environment.TickCount64 + AtMost.TotalMilliseconds; !holds(); await Task.Delay(20))
            Assert.True(Environment.TickCount64 < end, $"not in time: {what}");
    }

    public static async Task<string> RefusalAsync(Task call) => (await Assert.ThrowsAsync<SwimException>(() => call)).Code;

    public async Task StartNodeAsync(int node, Func<NodeOptions, NodeOptions>? configure = null)
    {
        if (!File.Exists(Folder[$"keys{node}"])) KeysFile.Write(Folder[$"keys{node}"], KeyRing.Of(First.Key));
        var options = new NodeOptions { Name = $"n{node}", GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogSegmentBytes = 1 << 20 } with
        {
            DataDirectory = Folder[$"n{node}"],
            Tls = TlsMode.On,
            KeysFile = Folder[$"keys{node}"],
            Seeds = [.. _nodes.Values.Select(static seed => new HostPort("127.0.0.1", seed.GrpcPort))],
            LogTo = [this],
        };
        _nodes[node] = await NodeHost.StartAsync(configure?.Invoke(options) ?? options);
    }

    public Task StopNodeAsync(int node) => _nodes.Remove(node, out var host) ? host.StopAsync() : Task.CompletedTask;

    public Task UntilWholeAsync() => UntilAsync(() => _nodes.Values.All(node => node.PlansAmong == _nodes.Count));

    public Task UntilLoggedAsync(params string[] parts) => UntilAsync(() => Lines.Any(line => parts.All(line.Contains)), parts[0]);

    public ServerAddress Address(int node = 0) => new("127.0.0.1", _nodes[node].GrpcPort);

    /// <summary>It tries each call once, so that none fails unseen.</summary>
    public SwimClient Client(string token, int node = 0) =>
        Own(new SwimClient(new() { Servers = [Address(node)], Token = token, RoundsMax = 1, CallTimeout = AtMost }));

    /// <summary>A stock client with the root, and with the certificate of a node if one is given.</summary>
    public HttpClient Http(string? token = null, Authority? certifier = null)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        (handler.SslOptions.CertificateChainPolicy = NodeCertificateCheck.OfflinePolicy()).CustomTrustStore.Add(First.Root);
        if (certifier?.Issue(new NodeId(7), [], DateTimeOffset.UtcNow) is { } own)
            handler.SslOptions.ClientCertificateContext = System.Net.Security.SslStreamCertificateContext.Create(own, null, offline: true);
        var http = Own(new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{this[0].HttpPort}") });
        if (token is not null) http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return http;
    }

    public List<JsonNode> Audit() =>
        [.. File.ReadAllText(Folder["n0/audit.jsonl"]).Split('\n').SkipLast(1).Select(static line => JsonNode.Parse(line)!)];

    public T Own<T>(T client)
        where T : IDisposable
    {
        _clients.Add(client);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) client.Dispose();
        await Task.WhenAll(_nodes.Values.Select(static node => node.StopAsync()));
        Folder.Dispose();
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<T>(LogLevel level, EventId id, T state, Exception? fault, Func<T, Exception?, string> format) =>
        Lines.Enqueue($"{level}: {format(state, fault)} {fault}");

    // As a logger it outlives each of its nodes.
    void IDisposable.Dispose() { }
}

/// <summary>The real time and so much more.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    public TimeSpan By { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + By;
}
