using System.CommandLine;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim run</c>, which submits a workflow, shows its progress, and prints its result.</summary>
internal static class RunCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "run",
            "Submits a workflow, shows its progress until it finishes, and prints the result; exit code 1 unless SUCCEEDED.");
        var submission = new SubmissionArguments(command);
        var plain = PlainOption.Create();
        command.Add(plain);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            var request = await submission.ReadAsync(run, parsed, deadline).ConfigureAwait(false);
            var submitted = await SubmitCommand.SubmitAsync(run, request, deadline).ConfigureAwait(false);
            // JSON output consists of the final result only, without progress.
            return run.IsJson
                ? await WorkflowOutcome.WaitAsync(
                    run, submitted.WorkflowId, request.Namespace, isWide: false, deadline).ConfigureAwait(false)
                : await WorkflowFollower.FollowAsync(run, submitted.WorkflowId, request.Namespace,
                    PlainOption.LiveScreen(run, parsed.GetValue(plain)), deadline).ConfigureAwait(false);
        }, cancel));
        return command;
    }
}
