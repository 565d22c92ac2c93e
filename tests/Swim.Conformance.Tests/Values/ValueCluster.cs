using Microsoft.Extensions.Logging.Abstractions;
using Swim.Node;
using Swim.Node.Configuration;

namespace Swim.Conformance.Tests.Values;

/// <summary>One real node, and one program in values mode for each language. They start on first use, since tests may be skipped.</summary>
public sealed class ValueCluster : IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-values-");
    private readonly Dictionary<Language, TestProgram> _programs = [];
    private NodeHost? _node;

    public string Logs => string.Join('\n', _programs.Values.Select(static program => program.Log));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var program in _programs.Values) await program.DisposeAsync();
        if (_node is not null) await _node.StopAsync();
        _data.Delete(recursive: true);
    }

    internal async Task<IReadOnlyDictionary<Language, TestProgram>> StartAsync()
    {
        if (_node is not null) return _programs;
        var options = new NodeOptions { DataDirectory = _data.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0, Tls = TlsMode.Off };
        _node = await NodeHost.StartAsync(options, NullLoggerFactory.Instance, CancellationToken.None);
        var server = $"127.0.0.1:{_node.GrpcPort}";
        var environment = new Dictionary<string, string> { ["CONFORMANCE_MODE"] = "values", ["SWIM_SERVER"] = server };
        foreach (var language in Enum.GetValues<Language>())
            _programs[language] = await TestProgram.StartAsync(language, environment, static _ => Task.CompletedTask, script: "values");
        return _programs;
    }
}
