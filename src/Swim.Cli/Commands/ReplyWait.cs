using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Node.Observability;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim signal --wait</c>, which sends a request and prints the workflow method's reply.</summary>
internal static class ReplyWait
{
    // The first call waits only briefly, because its response identifies the run that accepted the request. If the user has to repeat the
    // command, the repeat must address that run.
    private const int FirstWaitMs = 500;

    /// <summary>Returns the exit code. <paramref name="payloadArgument"/> is the value of <c>--payload</c> as the user typed it.</summary>
    public static async Task<int> RunAsync(CommandRun run, SignalWorkflowRequest signal, string? payloadArgument, CancellationToken cancel)
    {
        // The ID is generated here instead of in the client, so that it can be shown to the user after a failure.
        var isNewId = signal.EventId.Length == 0;
        var request = new SignalWorkflowRequest(signal)
        {
            EventId = isNewId ? run.Client.Environment.NewKey() : signal.EventId,
            EventIdIsNew = isNewId,
            WaitMs = FirstWaitMs,
        };
        var response = await SendAsync(run, request, payloadArgument, cancel).ConfigureAwait(false);
        return Print(run, signal.WorkflowId, response);
    }

    private static async Task<SignalWorkflowResponse> SendAsync(
        CommandRun run, SignalWorkflowRequest request, string? payloadArgument, CancellationToken cancel)
    {
        var state = "The request may have been stored.";
        try
        {
            var first = await run.WaitForReplyAsync(run.Client.SignalAsync(request, cancel)).ConfigureAwait(false);
            if (first.Reply is not null) return first;
            request.WorkflowId = first.WorkflowId;
            state = "The request is stored, and the workflow may still handle it.";
            var label = $"Waiting for a reply from {ShortId.OfWorkflow(first.WorkflowId)}; Ctrl-C doesn't withdraw the request";
            var last = await WaitIndicator.ShowAsync(
                run.Terminal, label, run.Client.Signals.AskAsync(request, cancel)).ConfigureAwait(false);
            return new SignalWorkflowResponse(last) { Existing = first.Existing };
        }
        catch (Exception failure) when (IsOutcomeUnknown(failure))
        {
            var advice = $"{state} To get the reply without sending a duplicate: {FormatRetryCommand(run, request, payloadArgument)}";
            await run.Terminal.Error.WriteLineAsync(Printable.Line(advice)).ConfigureAwait(false);
            throw;
        }
    }

    private static bool IsOutcomeUnknown(Exception failure) =>
        failure is OperationCanceledException || (failure is SwimException rejected && ExitCode.Of(rejected) != ExitCode.BadInput);

    private static string FormatRetryCommand(CommandRun run, SignalWorkflowRequest request, string? payloadArgument)
    {
        var payload = payloadArgument is null ? "" : $" {ShellOption.Option("payload", payloadArgument)}";
        var scope = ShellText.NamespaceOption(request.Namespace) + run.ServerArguments;
        var options = $" --wait {ShellOption.Option("key", request.EventId)}{payload}{scope}";
        return $"swim signal {request.WorkflowId} {ShellText.Argument(request.Name, options)}";
    }

    // As text, standard output has only the reply, so that it can be piped to a JSON parser.
    private static int Print(CommandRun run, string requestedId, SignalWorkflowResponse response)
    {
        run.Print(response, (writer, _) =>
        {
            if (response.WorkflowId != requestedId)
                run.Terminal.Error.WriteLine(Printable.Line($"swim: A later run, {response.WorkflowId}, received the request."));
            if (response.Reply.Error is { } error) run.Terminal.Error.WriteLine(Printable.Line($"swim: {error.Code}: {error.Message}"));
            else writer.WriteLine(ControlCharacters.Escape(response.Reply.Json));
        });
        return response.Reply.Error is null ? ExitCode.Ok : ExitCode.Failed;
    }
}
