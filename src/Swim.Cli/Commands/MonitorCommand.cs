using System.CommandLine;
using Swim.Cli.Output;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim monitor</c>, which streams membership changes as the connected node observes them.</summary>
internal static class MonitorCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "monitor",
            "Streams membership changes seen by one node, until Ctrl-C or that node stops. With -o json, prints one object per line.");
        command.SetAction((parsed, interrupted) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline, run.Terminal.OutClosed());
            try
            {
                await foreach (var update in run.Client.WatchMembersAsync(linked.Token).ConfigureAwait(false))
                    run.Print(update, MonitorText.Write);
                await run.Terminal.Error.WriteLineAsync("swim: the node is stopping").ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (interrupted.IsCancellationRequested || !deadline.IsCancellationRequested)
            {
                // Ctrl+C and a closed pipe are the normal ways to stop this command. Only a timeout is an error.
            }

            return ExitCode.Ok;
        }, interrupted));
        return command;
    }
}
