using System.CommandLine;
using Swim.Cli.Output;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim ring</c>, which shows each node's share of the hash ring, or the nodes that store one workflow.</summary>
internal static class RingCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "ring",
            "Shows the connected node's view of the consistent-hash ring. With an ID, shows the nodes that store that workflow.");
        var id = new WorkflowIdArgument(command, isOptional: true);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            run.Print(await run.WaitForReplyAsync(run.Client.RingAsync(workflowId, deadline)).ConfigureAwait(false), RingText.Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
