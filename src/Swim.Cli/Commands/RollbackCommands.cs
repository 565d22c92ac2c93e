using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim rollback</c>, which runs a workflow's compensations, and <c>swim waive</c>, which marks an effect as compensated
/// manually.
/// </summary>
internal static class RollbackCommands
{
    public static Command Rollback(CommandRunner runner)
    {
        var command = new Command("rollback", "Runs a workflow's compensations, even if it succeeded.");
        var id = new WorkflowIdArgument(command);
        var task = new Option<string>("--task")
        {
            Description = "Rolls back only the loop element that contains this task.",
            HelpName = "TASK",
        };
        command.Add(task);
        return Configure(command, runner, id, "undos owed", parsed => parsed.GetValue(task), SwimRollbacks.RollbackAsync);
    }

    public static Command Waive(CommandRunner runner)
    {
        var command = new Command("waive", "Marks a task as compensated after you have reversed its effects manually.");
        var id = new WorkflowIdArgument(command);
        var task = new Argument<string>("TASK") { Description = "The task as shown by 'swim get', or its effect's idempotency key." };
        command.Add(task);
        return Configure(command, runner, id, "effects waived", parsed => parsed.GetValue(task), SwimRollbacks.WaiveAsync);
    }

    private static Command Configure(
        Command command, CommandRunner runner, WorkflowIdArgument id, string countLabel, Func<ParseResult, string?> taskOf,
        Func<SwimClient, RollbackWorkflowRequest, CancellationToken, Task<RollbackWorkflowResponse>> call)
    {
        var reason = OperateCommands.ReasonOption();
        command.Add(reason);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            // An unset shell variable must not roll back the whole workflow.
            if (taskOf(parsed) is { } taskId && string.IsNullOrWhiteSpace(taskId))
                throw new BadInputException("The task argument is empty, so nothing was done. 'swim get' shows the tasks.");
            var request = new RollbackWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: true, deadline).ConfigureAwait(false),
                TaskId = taskOf(parsed) ?? "",
                Reason = parsed.GetValue(reason) ?? "",
            };
            var response = await run.WaitForReplyAsync(call(run.Client, request, deadline)).ConfigureAwait(false);
            run.Print(response, (writer, result) =>
            {
                writer.WriteLine($"{request.WorkflowId}  {countLabel}: {result.TaskCount}");
                foreach (var path in result.Tasks) writer.WriteLine($"  {Printable.Line(path)}");
            });
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
