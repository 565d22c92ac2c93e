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
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: true, async (run, limit) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, mustBeSure: false, limit).ConfigureAwait(false);
            return await WorkflowFollowing.FollowAsync(run, workflowId, id.Namespace(parsed), PlainOption.ScreenOf(run, parsed.GetValue(plain)), limit).ConfigureAwait(false);
        }, cancel));
        return command;
    }
}
