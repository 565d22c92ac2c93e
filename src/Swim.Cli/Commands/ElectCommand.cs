using System.CommandLine;
using Swim.Cli.Output;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim elect</c>, which recommends the best node to act as the central scheduler.</summary>
internal static class ElectCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "elect",
            "Recommends a node as the central scheduler: each member votes for the node nearest to it. Changes nothing.");
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            run.Print(await run.WaitForReplyAsync(run.Client.ElectAsync(deadline)).ConfigureAwait(false), ElectionText.Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
