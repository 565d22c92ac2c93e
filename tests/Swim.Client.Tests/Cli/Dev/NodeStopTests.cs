using System.Diagnostics;
using System.Text.RegularExpressions;
using Swim.Cli;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli.Dev;

/// <summary><c>swim node</c> is told to stop while programs run.</summary>
[Trait("Speed", "Slow")]
public sealed class NodeStopTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private readonly string _directory = Directory.CreateTempSubdirectory("swim-stop-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_program_may_finish_and_one_that_the_signal_has_ended_runs_again()
    {
        string finishes, signalled;
        await using (var node = Start("5m"))
        {
            using var client = await ClientOfAsync(node);
            finishes = await BeginAsync(client, "a", "until [ -e go ]; do sleep 0.05; done");
            signalled = await BeginAsync(client, "b", "trap 'exit 3' TERM; until [ -e again ]; do sleep 0.05; done");
            var ended = node.EndAsync("TERM");
            await UntilAsync(async () => (await client.MembersAsync()).Members[0].Draining);
            using (var kill = Process.Start("sh", ["-c", $"kill -TERM {await File.ReadAllTextAsync(PathOf("b"))}"])) await kill.WaitForExitAsync();
            await File.WriteAllTextAsync(PathOf("go"), "");
            Assert.Equal(ExitCode.Ok, (await ended).ExitCode);
        }

        Assert.Equal([(1, ""), (2, "STOPPED")], await AfterRestartAsync(finishes, signalled));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_program_that_needs_longer_than_the_drain_is_stopped_and_not_lost()
    {
        string id;
        await using (var node = Start("1s"))
        {
            using var client = await ClientOfAsync(node);
            id = await BeginAsync(client, "a", "until [ -e again ]; do sleep 0.05; done");
            Assert.Equal(ExitCode.Ok, (await node.EndAsync("TERM")).ExitCode);
        }

        Assert.Equal([(2, "STOPPED")], await AfterRestartAsync(id));
    }

    private static async Task<SwimClient> ClientOfAsync(DevProcess node)
    {
        var address = Regex.Match(await node.UntilLineAsync("ready"), @"grpc=(\S+)").Groups[1].Value;
        return new SwimClient(new SwimClientOptions { Servers = [ServerAddress.Parse(address)], Token = "" });
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await condition()) await Task.Delay(20, limit.Token);
    }

    private string PathOf(string name) => Path.Combine(_directory, name);

    private DevProcess Start(string drain) => DevProcess.Start(_directory, [], [
        "node", "--data", PathOf("data"), "--grpc-port", "0", "--http-port", "0", "--udp-port", "0", "--allow-shell", "--slots", "2",
        "--drain-timeout", drain]);

    // The program writes its process ID into a file of that name.
    private async Task<string> BeginAsync(SwimClient client, string name, string script)
    {
        var argv = $"""["sh","-c","cd {_directory}; echo $$ >{name}.new; mv {name}.new {name}; {script}"]""";
        var run = await client.StartAsync($$"""{"tasks":[{"id":"t","tool":"shell:exec","arguments":{"argv":{{argv}}},"timeout_ms":600000}]}""");
        await UntilAsync(() => Task.FromResult(File.Exists(PathOf(name))));
        return run.Id;
    }

    // For each workflow, the attempt that has succeeded and the error of the first one.
    private async Task<List<(int, string)>> AfterRestartAsync(params string[] ids)
    {
        await File.WriteAllTextAsync(PathOf("again"), "");
        await using var node = Start("1s");
        using var client = await ClientOfAsync(node);
        var ends = new List<(int, string)>();
        foreach (var id in ids)
        {
            var task = (await client.WaitAsync(id).WaitAsync(Patience)).Tasks[0];
            Assert.Equal(TaskState.Succeeded, task.State);
            var first = await client.LogsAsync(new GetLogsRequest { WorkflowId = id, TaskId = "t", Attempt = 1 });
            ends.Add((task.Attempt, first.Error?.Code ?? ""));
        }

        return ends;
    }
}
