using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim retry</c>, which runs a workflow's failed tasks, or selected tasks, again.</summary>
internal sealed class RetryCommand(WorkflowIdArgument id)
{
    private readonly Option<bool> _failed =
        new("--failed") { Description = "Retries all failed or cancelled tasks. This is the default." };
    private readonly Option<string> _task = new("--task")
    {
        Description = "Retries only this task, even if it succeeded.",
        HelpName = "TASK",
    };
    private readonly Option<string> _from = new("--from") { Description = "Retries this task and its dependents.", HelpName = "TASK" };
    private readonly Option<bool> _newKey = new("--new-key")
    {
        Description = "Uses new idempotency keys, so that side effects are repeated.",
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Lists the tasks without retrying them." };
    private readonly Option<string> _reason = OperateCommands.ReasonOption();

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("retry", "Retries the failed tasks of a workflow, with the same idempotency keys.");
        var self = new RetryCommand(new WorkflowIdArgument(command));
        foreach (var option in new Option[] { self._failed, self._task, self._from, self._newKey, self._dryRun, self._reason })
            command.Add(option);
        command.SetAction(
            (parsed, cancel) =>
                runner.RunAsync(parsed, isLongRunning: false, (run, deadline) => self.RunAsync(run, parsed, deadline), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var request = BuildRequest(parsed);
        request.WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: true, cancel).ConfigureAwait(false);
        var response = await run.WaitForReplyAsync(run.Client.RetryAsync(request, cancel)).ConfigureAwait(false);
        run.Print(response, (writer, result) => Write(writer, request, result));
        return ExitCode.Ok;
    }

    private RetryWorkflowRequest BuildRequest(ParseResult parsed)
    {
        var (task, from) = (parsed.GetValue(_task), parsed.GetValue(_from));
        if ((task ?? from) is "" || new[] { task is not null, from is not null, parsed.GetValue(_failed) }.Count(static isSet => isSet) > 1)
            throw new BadInputException("Give one of --failed, --task TASK and --from TASK.");
        return new RetryWorkflowRequest
        {
            Namespace = id.Namespace(parsed),
            TaskId = task ?? from ?? "",
            WithDependents = from is not null,
            NewKey = parsed.GetValue(_newKey),
            DryRun = parsed.GetValue(_dryRun),
            Reason = parsed.GetValue(_reason) ?? "",
        };
    }

    private static void Write(TextWriter writer, RetryWorkflowRequest request, RetryWorkflowResponse response)
    {
        var count = response.TaskCount == 1 ? "1 task" : $"{response.TaskCount} tasks";
        writer.WriteLine($"{request.WorkflowId}  {(request.DryRun ? "would reopen" : "reopened")} {count}");
        foreach (var task in response.Tasks) writer.WriteLine($"  {Printable.Line(task)}");
        if (response.Tasks.Count > 0 && response.Tasks.Count < response.TaskCount)
            writer.WriteLine($"  and {response.TaskCount - response.Tasks.Count} more");
        foreach (var warning in response.Warnings) writer.WriteLine(Printable.Line($"warning: {warning}"));
    }
}
