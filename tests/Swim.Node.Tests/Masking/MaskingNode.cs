using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Tests.Recovery;
using Xunit;

namespace Swim.Node.Tests.Masking;

/// <summary>A real node and a worker, with everything that a person can see of them: the dashboard, the CLI and both logs.</summary>
internal sealed partial class MaskingNode : IAsyncDisposable, ILoggerProvider, ILogger
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private const int PagesMax = 120;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swim-mask-");
    private readonly ConcurrentQueue<string> _log = new();
    private NodeHost _host = null!;
    private ILoggerFactory _loggers = null!;
    private HttpClient _http = null!;
    private IHost? _worker;

    public SwimClient Client => _worker!.Services.GetRequiredService<SwimClient>();

    public string Logs => string.Join('\n', _log);

    private string Server => $"127.0.0.1:{_host.GrpcPort}";

    public static async Task<MaskingNode> StartAsync(Action<SwimBuilder> add)
    {
        var node = new MaskingNode();
        node._loggers = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Debug).AddProvider(node));
        await node.StartHostAsync();
        await node.DeployAsync(add);
        return node;
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!await condition()) await Task.Delay(50, timeout.Token);
    }

    /// <summary>Replaces the worker.</summary>
    public async Task DeployAsync(Action<SwimBuilder> add)
    {
        await StopWorkerAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Debug).AddProvider(this);
        add(builder.Services.AddSwimWorker(Server));
        _worker = builder.Build();
        await _worker.StartAsync();
    }

    /// <summary>Stops the worker, and restarts the node without it.</summary>
    public async Task RestartAsync()
    {
        await StopWorkerAsync();
        await _host.StopAsync();
        _http.Dispose();
        await StartHostAsync();
    }

    /// <summary>Returns the body of an HTTP response that asks for masking, whatever its status is.</summary>
    public async Task<string> GetAsync(string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "swim-mask", "1" } } };
        using var response = await _http.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }

    public async Task<bool> HasArchivedAsync(int runs) =>
        (await _http.GetStringAsync("/metrics")).Contains($"swim_history_workflows {runs}");

    public async Task<string> SwimAsync(params string[] words)
    {
        var result = await CommandResult.OfSwimAsync([.. words, "-s", Server]).WaitAsync(Timeout);
        Assert.True(result.ExitCode is 0 or 1, $"swim {string.Join(' ', words)}: {result.Error}");
        return result.Out + result.Error;
    }

    /// <summary>Returns the output of the commands that show a run and one of its tasks, and all pages that its page leads to.</summary>
    public async Task<string> ShownAsync(string id, string task)
    {
        string[][] commands =
        [
            ["list"], ["dead-letters"], ["schedule", "list"], ["get", id], ["get", id, "--input"], ["history", id], ["explain", id],
            ["get", id, "--task", task], ["get", id, "--input", "--task", task], ["logs", id, task],
        ];
        var shown = new StringBuilder();
        foreach (var command in commands)
            shown.AppendLine(await SwimAsync(command)).AppendLine(await SwimAsync([.. command, "-o", "json"]));

        List<string> addresses = ["?", $"?run={id}"];
        for (var index = 0; index < Math.Min(addresses.Count, PagesMax); index++)
        {
            using var response = await _http.GetAsync($"/{addresses[index]}");
            var page = WebUtility.HtmlDecode(await response.Content.ReadAsStringAsync());
            shown.AppendLine(page);
            addresses.AddRange([.. RunLink().Matches(page).Select(static link => link.Groups[1].Value).Except(addresses)]);
        }

        Assert.Contains(addresses, static address => address.Contains("tab=input"));
        foreach (var path in (string[])["/v1/overview", "/v1/cluster/reports", "/?view=workers", "/metrics"])
            shown.AppendLine(await GetAsync(path));
        return shown.AppendLine(Logs).ToString();
    }

    public async ValueTask DisposeAsync()
    {
        await StopWorkerAsync();
        await _host.StopAsync();
        _http.Dispose();
        _loggers.Dispose();
        _directory.Delete(recursive: true);
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    void IDisposable.Dispose()
    {
        // The log outlives each worker.
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue(string.Join(
            ' ', [formatter(state, exception), exception, .. state as IEnumerable<KeyValuePair<string, object?>> ?? []]));

    [GeneratedRegex("href=\"[^\"?]*(\\?[^\"#]*run=[^\"#]*)")]
    private static partial Regex RunLink();

    private async Task StartHostAsync()
    {
        var options = new NodeOptions { DataDirectory = _directory.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0 };
        options = options with { HistoryAfterMib = 0, AllowShell = true, HttpAllow = [IPNetwork.Parse("127.0.0.0/8")] };
        _host = await NodeHost.StartAsync(options, _loggers, default);
        _http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_host.HttpPort}"), Timeout = Timeout };
    }

    private async Task StopWorkerAsync()
    {
        if (_worker is null) return;
        await _worker.StopAsync();
        _worker.Dispose();
        _worker = null;
    }
}
