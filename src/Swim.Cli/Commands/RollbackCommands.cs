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
        return Complete(command, runner, id, "undos owed", parsed => parsed.GetValue(task), SwimRollbacks.RollbackAsync);
    }

    public static Command Waive(CommandRunner runner)
    {
        var command = new Command("waive", "Marks a task as compensated after you have reversed its effects manually.");
        var id = new WorkflowIdArgument(command);
        var task = new Argument<string>("TASK") { Description = "The task as shown by 'swim get', or its effect's idempotency key." };
        command.Add(task);
        return Complete(command, runner, id, "effects waived", parsed => parsed.GetValue(task), SwimRollbacks.WaiveAsync);
    }

    private static Command Complete(
        Command command, CommandRunner runner, WorkflowIdArgument id, string counted, Func<ParseResult, string?> taskOf,
        Func<SwimClient, RollbackWorkflowRequest, CancellationToken, Task<RollbackWorkflowResponse>> ask)
    {
        var reason = OperateCommands.ReasonOption();
        command.Add(reason);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            // An unset shell variable must not roll back the whole workflow.
            if (taskOf(parsed) is { } given && string.IsNullOrWhiteSpace(given))
                throw new BadInputException("The task is empty, so nothing was done.");
            var request = new RollbackWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                WorkflowId = await id.ResolveAsync(run, parsed, mustBeSure: true, limit).ConfigureAwait(false),
                TaskId = taskOf(parsed) ?? "",
                Reason = parsed.GetValue(reason) ?? "",
            };
            var answer = await run.AskAsync(ask(run.Client, request, limit)).ConfigureAwait(false);
            run.Print(answer, (writer, shown) =>
            {
                writer.WriteLine($"{request.WorkflowId}  {counted}: {shown.TaskCount}");
                foreach (var path in shown.Tasks) writer.WriteLine($"  {Printable.Line(path)}");
            });
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
