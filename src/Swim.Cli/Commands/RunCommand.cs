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
        var document = new DocumentSource(command);
        var plain = PlainOption.Create();
        command.Add(plain);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: true, async (run, limit) =>
        {
            var request = await document.ReadAsync(run, parsed, limit).ConfigureAwait(false);
            var submitted = await SubmitCommand.SubmitAsync(run, request, limit).ConfigureAwait(false);
            // JSON output consists of the final result only, without progress.
            return run.IsJson
                ? await WorkflowOutcome.WaitAsync(run, submitted.WorkflowId, request.Namespace, isWide: false, limit).ConfigureAwait(false)
                : await WorkflowFollowing.FollowAsync(run, submitted.WorkflowId, request.Namespace, PlainOption.ScreenOf(run, parsed.GetValue(plain)), limit).ConfigureAwait(false);
        }, cancel));
        return command;
    }
}
