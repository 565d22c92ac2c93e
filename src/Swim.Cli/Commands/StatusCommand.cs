using System.CommandLine;
using Swim.Cli.Output;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim status</c>, which shows the status of the connected node.</summary>
internal static class StatusCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("status", "Shows the status of the connected node.");
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            run.Print(await run.WaitForReplyAsync(run.Client.StatusAsync(deadline)).ConfigureAwait(false), ClusterText.Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
