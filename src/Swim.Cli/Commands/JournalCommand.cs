using System.CommandLine;
using Swim.Client.Workflows.Journals;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim journal</c>, which prints the journal of a workflow method's run in a format that tests can replay.
/// </summary>
internal static class JournalCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("journal", "Prints the journal of a workflow method's run as JSON, for a replay in tests.");
        var id = new WorkflowIdArgument(command);
        var pending = new Option<bool>("--pending")
        {
            Description = "Includes pending compensations and unreceived values.",
        };
        command.Add(pending);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            // A replay needs the real values.
            run.Client.Caller.AsksForMasking = false;
            var workflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            var journal = await run.WaitForReplyAsync(JournalDownloader.ReadAsync(run.Client, id.Namespace(parsed), workflowId, deadline))
                .ConfigureAwait(false);
            if (parsed.GetValue(pending))
                journal = await run.WaitForReplyAsync(new PendingWorkDownloader(run.Client, journal, deadline).AddAsync()).ConfigureAwait(
                    false);
            await run.Terminal.Out.WriteLineAsync(JournalText.Write(journal, isIndented: !run.IsJson)).ConfigureAwait(false);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
