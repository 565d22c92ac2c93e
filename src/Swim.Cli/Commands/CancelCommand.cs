using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;

namespace Swim.Cli.Commands;

/// <summary><c>swim cancel</c>: asks for the end of a workflow.</summary>
internal static class CancelCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("cancel", "Cancels a workflow and prints its state. A workflow that has already ended does not change.");
        var id = new WorkflowIdArgument(command);
        var keep = new Option<bool>("--keep-effects") { Description = "Undoes nothing, whatever its tasks say in 'compensate'." };
        command.Add(keep);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, mustBeSure: true, limit).ConfigureAwait(false);
            var workflow = run.Client.Workflow(workflowId, id.Namespace(parsed));
            var asking = parsed.GetValue(keep) ? KeepAsync(workflow, limit) : run.Client.CancelAsync(workflowId, workflow.Namespace, limit);
            var answer = await run.AskAsync(asking).ConfigureAwait(false);
            run.Print(answer, (writer, shown) => writer.WriteLine(Printable.Line($"{workflowId}  is {StateWord.Of(shown.State)}")));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static async Task<V1.CancelWorkflowResponse> KeepAsync(WorkflowHandle workflow, CancellationToken cancel)
    {
        await workflow.CancelKeepingEffectsAsync(cancel).ConfigureAwait(false);
        return new() { State = (await workflow.StatusAsync(cancel).ConfigureAwait(false)).State };
    }
}
