using System.CommandLine;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim signal</c> and <c>swim approve</c>, which send an event to a workflow.</summary>
internal static class SignalCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("signal", "Sends a signal (an event) to a workflow. It is stored until a task waits for it.");
        var id = new WorkflowIdArgument(command);
        var name = new Argument<string>("EVENT") { Description = "Name of the event that the workflow waits for." };
        command.Add(name);
        var payload = new InputOption(command, "--payload", "the waiting task's output");
        var key = KeyOption();
        var wait = new Option<bool>("--wait")
        {
            Description = "Waits for the workflow method's reply and prints it; exit code 1 if the reply is an error.",
        };
        command.Add(key);
        command.Add(wait);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: parsed.GetValue(wait), async (run, deadline) =>
        {
            var request = new SignalWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                Name = parsed.GetRequiredValue(name),
                EventId = parsed.GetValue(key) ?? "",
                PayloadJson = await payload.ReadAsync(parsed, run.Terminal, deadline).ConfigureAwait(false),
                WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: true, deadline).ConfigureAwait(false),
            };
            return parsed.GetValue(wait)
                ? await ReplyWait.RunAsync(run, request, payload.ArgumentOf(parsed), deadline).ConfigureAwait(false)
                : await SendAsync(run, request, deadline).ConfigureAwait(false);
        }, cancel));
        return command;
    }

    public static Command CreateApprove(CommandRunner runner)
    {
        var name = new Option<string>("--event")
        {
            Description = "Name of the event.",
            HelpName = "NAME",
            DefaultValueFactory = _ => "approval",
        };
        var reject = new Option<bool>("--reject") { Description = "Rejects the request: the waiting task fails with REJECTED." };
        var comment = new Option<string?>("--comment") { Description = "Comment to store with the decision.", HelpName = "TEXT" };
        var command = new Command("approve", "Approves or rejects a workflow that is waiting for approval.") { name, reject, comment };
        var id = new WorkflowIdArgument(command);
        var key = KeyOption();
        command.Add(key);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var request = new SignalWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                Name = parsed.GetRequiredValue(name),
                EventId = parsed.GetValue(key) ?? "",
                PayloadJson = ApprovalPayload(!parsed.GetValue(reject), parsed.GetValue(comment) ?? ""),
                WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: true, deadline).ConfigureAwait(false),
            };
            return await SendAsync(run, request, deadline).ConfigureAwait(false);
        }, cancel));
        return command;
    }

    private static string ApprovalPayload(bool approved, string comment) =>
        new JsonObject { ["approved"] = approved, ["by"] = Environment.UserName, ["comment"] = comment }.ToJsonString();

    private static Option<string?> KeyOption() => new("--key")
    {
        Description = "ID of the event. Duplicates with the same ID are ignored.",
        HelpName = "KEY",
    };

    private static async Task<int> SendAsync(CommandRun run, SignalWorkflowRequest request, CancellationToken cancel)
    {
        var response = await run.WaitForReplyAsync(run.Client.SignalAsync(request, cancel)).ConfigureAwait(false);
        var outcome = $"{(response.Existing ? "already had" : "has")} the event '{request.Name}'";
        run.Print(response, (writer, _) => writer.WriteLine(ChainText.OutcomeLine(request.WorkflowId, response.WorkflowId, outcome)));
        return ExitCode.Ok;
    }
}
