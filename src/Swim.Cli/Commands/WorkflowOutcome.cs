using Grpc.Core;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// Waits for a workflow to finish, prints it, and maps its final state to an exit code. Several commands share these steps.
/// </summary>
internal static class WorkflowOutcome
{
    /// <summary>Waits until the workflow finishes, prints it, and returns the exit code.</summary>
    public static async Task<int> WaitAsync(CommandRun run, string workflowId, string @namespace, bool isWide, CancellationToken cancel)
    {
        var workflow = await WaitUntilFinishedAsync(run, workflowId, @namespace, cancel).ConfigureAwait(false);
        await ShowAsync(run, workflow, isWide, cancel).ConfigureAwait(false);
        return ExitCodeOf(workflow);
    }

    /// <summary>Waits until the workflow finishes, and returns its final state.</summary>
    public static Task<Workflow> WaitUntilFinishedAsync(CommandRun run, string workflowId, string @namespace, CancellationToken cancel) =>
        WithWatchHintAsync(run, workflowId, @namespace, () =>
        {
            var label = $"Waiting for {ShortId.OfWorkflow(workflowId)} to finish; Ctrl-C leaves it running";
            return WaitIndicator.ShowAsync(run.Terminal, label, run.Client.WaitAsync(workflowId, @namespace, cancel));
        });

    /// <summary>
    /// Runs code that follows a workflow. If the code is interrupted or fails, tells the user that the workflow keeps running, and how to
    /// follow it again.
    /// </summary>
    public static async Task<T> WithWatchHintAsync<T>(CommandRun run, string workflowId, string @namespace, Func<Task<T>> body)
    {
        try
        {
            return await body().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or SwimException { Status: not StatusCode.NotFound })
        {
            var namespaceArgument = ShellText.NamespaceOption(@namespace);
            await run.Terminal.Error.WriteLineAsync(
                Printable.Line(
                    $"The workflow continues. To follow it again: swim watch {workflowId}{namespaceArgument}{run.ServerArguments}"))
                        .ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Prints the workflow, with node names instead of node IDs in text output.</summary>
    public static async Task ShowAsync(CommandRun run, Workflow workflow, bool isWide, CancellationToken cancel)
    {
        var names = new NodeNames(run.Client);
        if (!run.IsJson) await names.RefreshAsync(cancel).ConfigureAwait(false);
        run.Print(workflow, (writer, result) => WorkflowText.Write(writer, result, names.Of, isWide));
    }

    /// <summary>Returns 0 if the workflow succeeded, and 1 otherwise.</summary>
    public static int ExitCodeOf(Workflow workflow) => workflow.State == WorkflowState.Succeeded ? ExitCode.Ok : ExitCode.Failed;
}
