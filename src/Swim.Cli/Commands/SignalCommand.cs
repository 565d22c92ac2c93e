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
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: parsed.GetValue(wait), async (run, limit) =>
        {
            var request = new SignalWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                Name = parsed.GetRequiredValue(name),
                EventId = parsed.GetValue(key) ?? "",
                PayloadJson = await payload.ReadAsync(parsed, run.Terminal, limit).ConfigureAwait(false),
                WorkflowId = await id.ResolveAsync(run, parsed, mustBeSure: true, limit).ConfigureAwait(false),
            };
            return parsed.GetValue(wait)
                ? await ReplyWait.RunAsync(run, request, payload.ArgumentOf(parsed), limit).ConfigureAwait(false)
                : await SendAsync(run, request, limit).ConfigureAwait(false);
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
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var request = new SignalWorkflowRequest
            {
                Namespace = id.Namespace(parsed),
                Name = parsed.GetRequiredValue(name),
                EventId = parsed.GetValue(key) ?? "",
                PayloadJson = AnswerOf(!parsed.GetValue(reject), parsed.GetValue(comment) ?? ""),
                WorkflowId = await id.ResolveAsync(run, parsed, mustBeSure: true, limit).ConfigureAwait(false),
            };
            return await SendAsync(run, request, limit).ConfigureAwait(false);
        }, cancel));
        return command;
    }

    private static string AnswerOf(bool approved, string comment) =>
        new JsonObject { ["approved"] = approved, ["by"] = Environment.UserName, ["comment"] = comment }.ToJsonString();

    private static Option<string?> KeyOption() => new("--key")
    {
        Description = "ID of the event. Duplicates with the same ID are ignored.",
        HelpName = "KEY",
    };

    private static async Task<int> SendAsync(CommandRun run, SignalWorkflowRequest request, CancellationToken cancel)
    {
        var answer = await run.AskAsync(run.Client.SignalAsync(request, cancel)).ConfigureAwait(false);
        // An older node doesn't name the run that took the signal.
        var receiver = answer.WorkflowId.Length > 0 ? answer.WorkflowId : request.WorkflowId;
        var outcome = $"{(answer.Existing ? "already had" : "has")} the event '{request.Name}'";
        run.Print(answer, (writer, _) => writer.WriteLine(ChainText.OutcomeLine(request.WorkflowId, receiver, outcome)));
        return ExitCode.Ok;
    }
}
