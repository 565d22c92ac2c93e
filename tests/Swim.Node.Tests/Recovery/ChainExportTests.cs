using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Workflows;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Tests.Disk;
using Swim.Node.Tests.Methods.Entities;
using Xunit;

namespace Swim.Node.Tests.Recovery;

/// <summary>Tests the scripts that <c>swim log quarantined</c> exports for a chain of runs.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Long")]
public sealed class ChainExportTests
{
    [Fact]
    [Trait("Runs", "Always")]
    public async Task The_open_run_restarts_with_its_state_unless_the_cluster_still_has_its_chain()
    {
        using var files = new TemporaryDirectory();
        string[] runs = [];
        await WithNodeAsync(files["data"], async (client, _) => runs = await Tally.StartChainAsync(client, 2));
        CopyFiles(files["data"], files["removed"]);
        using (var disk = LinuxDisk.OpenDirectory(files["removed"])) QuarantinedLog.MarkRemoved(disk, 1);

        var export = await CommandResult.OfSwimAsync("log", "quarantined", files["removed"], "--export", files["export"]);

        Assert.True(export.ExitCode == 0, export.Error);
        var script = Assert.Single(Directory.GetFiles(files["export"], "submit.sh", SearchOption.AllDirectories));
        await WithNodeAsync(files["new"], async (client, server) =>
        {
            var submitted = await CommandResult.OfScriptAsync(script, server);
            Assert.True(submitted.ExitCode == 0, submitted.Error);
            Assert.Equal(8, await client.Workflow(submitted.Out.Trim()).AskAsync(Tally.Add, 1));
        });

        // This cluster has the chain's first run, but has never seen the exported run.
        await File.WriteAllTextAsync(script, (await File.ReadAllTextAsync(script)).Replace(runs[1], new string('1', 32)));
        await WithNodeAsync(files["data"], async (_, server) =>
            Assert.Contains($"the cluster knows its first run, {runs[0]}", (await CommandResult.OfScriptAsync(script, server)).Error));
    }

    private static async Task WithNodeAsync(string directory, Func<SwimClient, string, Task> use)
    {
        var options = new NodeOptions { DataDirectory = directory, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.Error };
        await using var node = await NodeHost.StartAsync(options);
        using var worker = await Tally.StartWorkerAsync($"127.0.0.1:{node.GrpcPort}");
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });
        await use(client, $"--server=127.0.0.1:{node.GrpcPort}").WaitAsync(TimeSpan.FromMinutes(2));
        await worker.StopAsync();
    }

    private static void CopyFiles(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var file in Directory.GetFiles(source)) File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
    }
}
