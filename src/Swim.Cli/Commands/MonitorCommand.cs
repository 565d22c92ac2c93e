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
        command.SetAction((parsed, interrupted) => runner.RunAsync(parsed, follows: true, async (run, limit) =>
        {
            using var over = CancellationTokenSource.CreateLinkedTokenSource(limit, run.Terminal.OutClosed());
            try
            {
                await foreach (var news in run.Client.WatchMembersAsync(over.Token).ConfigureAwait(false)) run.Print(news, MonitorText.Write);
                await run.Terminal.Error.WriteLineAsync("swim: the node is stopping").ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (interrupted.IsCancellationRequested || !limit.IsCancellationRequested)
            {
                // Ctrl+C and a closed pipe are the normal ways to stop this command. Only a timeout is an error.
            }

            return ExitCode.Ok;
        }, interrupted));
        return command;
    }
}
