using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim submit</c>, which submits a workflow and prints its ID.</summary>
internal static class SubmitCommand
{
    private const string UnconfirmedKeyWarning =
        "swim: warning: The key is unconfirmed without a majority of its owners, so another workflow may still get it.";

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("submit", "Submits a workflow and prints its ID.");
        var submission = new SubmissionArguments(command);
        var wait = new Option<bool>("--wait")
        {
            Description = "Waits for the workflow to finish and prints the result; exit code 1 unless SUCCEEDED.",
        };
        command.Add(wait);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, parsed.GetValue(wait), async (run, deadline) =>
        {
            var request = await submission.ReadAsync(run, parsed, deadline).ConfigureAwait(false);
            var submitted = await SubmitAsync(run, request, deadline).ConfigureAwait(false);
            return await PrintAsync(run, submitted, request.Namespace, parsed.GetValue(wait), deadline).ConfigureAwait(false);
        }, cancel));
        return command;
    }

    /// <summary>Prints the ID of a stored workflow, or waits for the workflow and prints its outcome. Returns the exit code.</summary>
    public static async Task<int> PrintAsync(
        CommandRun run, SubmitWorkflowResponse submitted, string @namespace, bool waits, CancellationToken cancel)
    {
        if (waits)
            return await WorkflowOutcome.WaitAsync(run, submitted.WorkflowId, @namespace, isWide: false, cancel).ConfigureAwait(false);

        // Standard output contains only the ID, so that ID=$(swim submit ...) works.
        try
        {
            run.Print(submitted, static (writer, response) => writer.WriteLine(Printable.Line(response.WorkflowId)));
        }
        catch (Exception exception) when (OutputErrors.IsOutputError(exception))
        {
            await run.Terminal.Error.WriteLineAsync(Printable.Line($"The workflow is stored: {submitted.WorkflowId}")).ConfigureAwait(
                false);
            throw;
        }

        return ExitCode.Ok;
    }

    /// <summary>
    /// Submits the workflow. Writes a notice to standard error if it is a duplicate, has warnings, or didn't reach the requested
    /// durability.
    /// </summary>
    public static Task<SubmitWorkflowResponse> SubmitAsync(CommandRun run, SubmitWorkflowRequest request, CancellationToken cancel) =>
        AwaitWithNoticesAsync(run, request, run.Client.SubmitAsync(request, cancel));

    /// <summary>
    /// Awaits a call that stores a workflow with the key and durability of <paramref name="request"/>, and writes notices.
    /// </summary>
    public static async Task<SubmitWorkflowResponse> AwaitWithNoticesAsync(
        CommandRun run, SubmitWorkflowRequest request, Task<SubmitWorkflowResponse> call)
    {
        var submitted = await StoreAsync(run, request, call).ConfigureAwait(false);
        if (submitted.Existing)
            await run.Terminal.Error.WriteLineAsync(
                "swim: A workflow with this key already exists; nothing new was stored.").ConfigureAwait(false);
        if (submitted.KeyUnconfirmed) await run.Terminal.Error.WriteLineAsync(UnconfirmedKeyWarning).ConfigureAwait(false);
        foreach (var warning in submitted.Warnings)
            await run.Terminal.Error.WriteLineAsync(Printable.Line($"swim: warning: {warning}")).ConfigureAwait(false);
        var requestedAck = request.Ack == AckLevel.Unspecified ? AckLevel.K : request.Ack;
        if (submitted.Acked < requestedAck)
        {
            await run.Terminal.Error.WriteLineAsync(
                $"swim: Stored with level {EnumText.Of(submitted.Acked)}; {EnumText.Of(requestedAck)} was requested. Replication continues.").ConfigureAwait(false);
        }

        return submitted;
    }

    private static async Task<SubmitWorkflowResponse> StoreAsync(
        CommandRun run, SubmitWorkflowRequest request, Task<SubmitWorkflowResponse> call)
    {
        try
        {
            return await run.WaitForReplyAsync(call).ConfigureAwait(false);
        }
        catch (SwimException keyTaken) when (keyTaken.IsKeyUnconfirmed && !run.IsJson)
        {
            await run.Terminal.Error.WriteLineAsync(UnconfirmedKeyWarning).ConfigureAwait(false);
            throw;
        }
        catch (OperationCanceledException)
        {
            var advice = request.IdempotencyKey.Length > 0 ? "submit it again with the same --key" : "check with 'swim list'";
            await run.Terminal.Error.WriteLineAsync($"It is unknown whether the workflow was stored: {advice}").ConfigureAwait(false);
            throw;
        }
    }
}
