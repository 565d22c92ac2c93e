using System.CommandLine;

namespace Swim.Cli.Commands;

/// <summary><c>swim health</c>: whether one node serves, told by the exit code: what a container's health check runs.</summary>
internal static class HealthCommand
{
    public static Command Create(CommandRunner runner, Terminal terminal)
    {
        var command = new Command("health", "Checks whether a node is ready: exit code 0 if it is, 3 if not.");
        var local = new Option<bool>("--local") { Description = "Asks the node of this machine or container: the one with the data directory SWIM_DATA, else the one on SWIM_GRPC_PORT." };
        command.Add(local);
        command.SetAction((parsed, cancel) => runner.RunAsync(
            parsed, limit => runner.OptionsAsync(parsed, parsed.GetValue(local) ? [LocalNode.Find(terminal.Environment)] : null, limit),
            CommandRunner.DefaultTimeout, AskAsync, cancel));
        return command;
    }

    private static async Task<int> AskAsync(CommandRun run, CancellationToken limit)
    {
        var status = await run.AskAsync(run.Client.StatusAsync(limit)).ConfigureAwait(false);
        run.Print(status, static (text, node) => text.WriteLine(node.Ready ? "ready" : "not ready"));
        return status.Ready ? ExitCode.Ok : ExitCode.Unreachable;
    }
}
