using System.CommandLine;
using Swim.Cli.Output;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim reschedule</c>, which changes when a workflow's pending delay, retry or snooze ends.</summary>
internal static class RescheduleCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command =
            new Command("reschedule", "Reschedules a workflow's pending delay, retry or snooze; exit code 1 if there is none.");
        var id = new WorkflowIdArgument(command);
        var time = new Argument<string>("TIME") { Description = "now, a duration from now such as 2h, or a date." };
        var reason = OperateCommands.ReasonOption();
        command.Add(time);
        command.Add(reason);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var request = new RescheduleWorkflowRequest
            {
                AtUnixMs = UnixMsOf(parsed.GetRequiredValue(time).Trim(), TimeProvider.System),
                Namespace = id.Namespace(parsed),
                WorkflowId = await id.ResolveAsync(run, parsed, mustBeSure: true, limit).ConfigureAwait(false),
                Reason = parsed.GetValue(reason) ?? "",
            };
            if (request.AtUnixMs > (TimeProvider.System.GetUtcNow() + WorkflowLimits.WaitMax).ToUnixTimeMilliseconds())
                throw new BadInputException($"A workflow can be moved at most {WorkflowLimits.WaitMax.Days} days ahead.");
            var answer = await run.AskAsync(run.Client.RescheduleAsync(request, limit)).ConfigureAwait(false);
            run.Print(answer, (writer, _) => writer.WriteLine($"{request.WorkflowId}  {WordsOf(request, answer)}"));
            return answer.Moved ? ExitCode.Ok : ExitCode.Failed;
        }, cancel));
        return command;
    }

    private static string WordsOf(RescheduleWorkflowRequest request, RescheduleWorkflowResponse answer) =>
        !answer.Moved ? "waits for no delay and no retry, so nothing has changed. "
            + "A delay inside a workflow method can't be moved: let the method use TryWaitForAsync, and send it a signal"
        : request.AtUnixMs <= TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() ? "is due now"
        : $"is due at {Moment.Text(request.AtUnixMs)}";

    private static long UnixMsOf(string given, TimeProvider clock) =>
        given.Equals("now", StringComparison.OrdinalIgnoreCase) ? 0
        : DurationText.TryParse(given, out var delay) ? clock.GetUtcNow().ToUnixTimeMilliseconds() + (long)delay.TotalMilliseconds
        : DateText.UnixMsOf(given)
            ?? throw new BadInputException($"'{given}' is not a time: write now, 90m, 1d, 2027-01-31 or 2027-01-31T08:00+01:00.");
}
