using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim submit</c>, which submits a workflow and prints its ID.</summary>
internal static class SubmitCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("submit", "Submits a workflow and prints its ID.");
        var document = new DocumentSource(command);
        var wait = new Option<bool>("--wait")
        {
            Description = "Waits for the workflow to finish and prints the result; exit code 1 unless SUCCEEDED.",
        };
        command.Add(wait);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, parsed.GetValue(wait), async (run, limit) =>
        {
            var request = await document.ReadAsync(run, parsed, limit).ConfigureAwait(false);
            var submitted = await SubmitAsync(run, request, limit).ConfigureAwait(false);
            if (parsed.GetValue(wait))
            {
                return await WorkflowOutcome.WaitAsync(run, submitted.WorkflowId, request.Namespace, isWide: false, limit)
                    .ConfigureAwait(false);
            }

            // Standard output contains only the ID, so that ID=$(swim submit ...) works.
            try
            {
                run.Print(submitted, static (writer, answer) => writer.WriteLine(Printable.Line(answer.WorkflowId)));
            }
            catch (Exception fault) when (OutputFault.Is(fault))
            {
                await run.Terminal.Error.WriteLineAsync(Printable.Line($"The workflow is stored: {submitted.WorkflowId}")).ConfigureAwait(false);
                throw;
            }

            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    /// <summary>
    /// Submits the workflow. Writes a notice to standard error if it is a duplicate, has warnings, or didn't reach the requested
    /// durability.
    /// </summary>
    public static async Task<SubmitWorkflowResponse> SubmitAsync(CommandRun run, SubmitWorkflowRequest request, CancellationToken cancel)
    {
        var submitted = await StoreAsync(run, request, cancel).ConfigureAwait(false);
        if (submitted.Existing) await run.Terminal.Error.WriteLineAsync("swim: A workflow with this key already exists; nothing new was stored.").ConfigureAwait(false);
        foreach (var warning in submitted.Warnings)
            await run.Terminal.Error.WriteLineAsync(Printable.Line($"swim: warning: {warning}")).ConfigureAwait(false);
        var asked = request.Ack == AckLevel.Unspecified ? AckLevel.K : request.Ack;
        if (submitted.Acked < asked)
        {
            await run.Terminal.Error.WriteLineAsync(
                $"swim: Stored with level {StateWord.Of(submitted.Acked)}; {StateWord.Of(asked)} was requested. Replication continues.").ConfigureAwait(false);
        }

        return submitted;
    }

    private static async Task<SubmitWorkflowResponse> StoreAsync(CommandRun run, SubmitWorkflowRequest request, CancellationToken cancel)
    {
        try
        {
            return await run.AskAsync(run.Client.SubmitAsync(request, cancel)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            var next = request.IdempotencyKey.Length > 0 ? "submit it again with the same --key" : "check with 'swim list'";
            await run.Terminal.Error.WriteLineAsync($"It is unknown whether the workflow was stored: {next}").ConfigureAwait(false);
            throw;
        }
    }
}
