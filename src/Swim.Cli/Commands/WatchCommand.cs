using System.CommandLine;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim watch</c>, which shows a workflow's progress until it finishes.</summary>
internal static class WatchCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "watch",
            "Shows a workflow's progress until it finishes, then prints the result; exit code 1 unless SUCCEEDED. With "
                + "-o json, prints one line per change.");
        var id = new WorkflowIdArgument(command);
        var plain = PlainOption.Create();
        command.Add(plain);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, async (run, deadline) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            return await WorkflowFollower.FollowAsync(
                run, workflowId, id.Namespace(parsed), PlainOption.LiveScreen(run, parsed.GetValue(plain)), deadline).ConfigureAwait(false);
        }, cancel));
        return command;
    }
}
