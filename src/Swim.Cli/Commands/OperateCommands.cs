using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim pause</c>, <c>swim resume</c> and <c>swim delete</c> from one template. Pause and resume also take a reason, and
/// follow a chain, which is a series of runs in which each has continued as the next. Their output then names the newest run.
/// </summary>
internal static class OperateCommands
{
    public static Option<string> ReasonOption() => new("--reason") { Description = "Reason to record in the history.", HelpName = "TEXT" };

    public static Command Pause(CommandRunner runner) => Create(
        new("pause", "Pauses a workflow. Running tasks finish, but no new tasks start."), runner, ReasonOption(), followsChain: true,
        static (client, request, cancel) => client.PauseAsync(request, cancel));

    public static Command Resume(CommandRunner runner) => Create(
        new("resume", "Resumes a paused workflow."), runner, ReasonOption(), followsChain: true,
        static (client, request, cancel) => client.ResumeAsync(request, cancel));

    public static Command Delete(CommandRunner runner) => Create(
        new("delete", "Deletes a finished workflow, with its results and history."), runner, null, followsChain: false,
        static (client, request, cancel) =>
            client.DeleteAsync(new() { Namespace = request.Namespace, WorkflowId = request.WorkflowId }, cancel));

    private static Command Create(
        Command command, CommandRunner runner, Option<string>? reason, bool followsChain,
        Func<SwimClient, PauseWorkflowRequest, CancellationToken, Task<OperationResponse>> call)
    {
        var id = new WorkflowIdArgument(command);
        if (reason is not null) command.Add(reason);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            // All three commands use this request type to collect their values. `requireCertainty` rejects an ID prefix while part of
            // the cluster is unreachable, because the prefix might also match a workflow there.
            var request = new PauseWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: true, deadline).ConfigureAwait(false),
                Reason = reason is null ? "" : parsed.GetValue(reason) ?? "",
            };
            var response = await run.WaitForReplyAsync(call(run.Client, request, deadline)).ConfigureAwait(false);
            var affectedId = followsChain && !run.IsJson
                ? await ChainLookup.NewestIdAsync(run, request.WorkflowId, request.Namespace, deadline).ConfigureAwait(false)
                : request.WorkflowId;

            // The command's name becomes "paused", "resumed" or "deleted".
            var line = ChainText.OutcomeLine(request.WorkflowId, affectedId, $"is {command.Name}d");
            run.Print(response, (writer, _) => writer.WriteLine(line));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
