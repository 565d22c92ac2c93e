using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Core.Primitives;
using Swim.Node;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary><c>swim level</c> and its HTTP endpoints, with real nodes.</summary>
[Trait("Speed", "Slow")]
public sealed class LevelCommandTests : IDisposable
{
    private const int Newest = ClusterVersion.Latest;

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swim-level-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public async Task A_new_node_starts_at_the_newest_level()
    {
        await using var node = await NodeHost.StartAsync(Options("a"));

        var shown = await RunAsync(node, "level");
        Assert.Matches($@"^The cluster uses language level {Newest}\.\s+NAME.*\s+a +\w+ +ALIVE +{Newest} +-\s*$", shown);
        Assert.Equal($"The cluster already uses language level {Newest}.", (await RunAsync(node, "level", "raise")).Trim());
    }

    [Fact]
    public async Task The_setting_does_not_hold_the_level_below_the_minimum()
    {
        await using var node = await NodeHost.StartAsync(Options("a") with { AutoRaiseLevel = false });

        Assert.Equal(ClusterVersion.Minimum, (int?)JsonNode.Parse(await RunAsync(node, "level", "-o", "json"))!["level"]);
    }

    [Fact]
    public async Task The_level_can_be_raised_over_http()
    {
        await using var node = await NodeHost.StartAsync(Options("a"));
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{node.HttpPort}") };

        using var raised = await http.PostAsync(new Uri("/v1/cluster/level/raise", UriKind.Relative), null);

        Assert.Equal(Newest, (int?)JsonNode.Parse(await raised.Content.ReadAsStringAsync())!["level"]);
        var level = JsonNode.Parse(await http.GetStringAsync(new Uri("/v1/cluster/level", UriKind.Relative)))!;
        Assert.Equal((Newest, "0"), ((int?)level["level"], (string?)level["remaining_ms"]));
    }

    private static async Task<string> RunAsync(NodeHost node, params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, $"--server=127.0.0.1:{node.GrpcPort}"]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Out;
    }

    private NodeOptions Options(string name) => new()
    {
        DataDirectory = Path.Combine(_home.FullName, name),
        Name = name,
        GrpcPort = 0,
        HttpPort = 0,
        UdpPort = 0,
        LogLevel = LogLevel.Error,
    };
}
