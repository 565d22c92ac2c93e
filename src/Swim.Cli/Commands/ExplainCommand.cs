using System.CommandLine;
using System.Globalization;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim explain</c>, which shows why a workflow's tasks aren't running.</summary>
internal static class ExplainCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("explain", "Explains why a workflow's tasks aren't running, according to the node that schedules them.");
        var id = new WorkflowIdArgument(command);
        var task = new Argument<string>("TASK")
        {
            Description = "Shows only this task, in any state.",
            Arity = ArgumentArity.ZeroOrOne,
            DefaultValueFactory = _ => "",
        };
        command.Add(task);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            var response = await run.WaitForReplyAsync(
                run.Client.ExplainAsync(workflowId, parsed.GetValue(task) ?? "", id.Namespace(parsed), deadline)).ConfigureAwait(false);
            var names = new NodeNames(run.Client);
            if (!run.IsJson) await names.RefreshAsync(deadline).ConfigureAwait(false);
            run.Print(response, (writer, result) => Write(writer, result, names.Of));
            if (run.IsJson || response.State != WorkflowState.Succeeded) return ExitCode.Ok;
            var chain = await ChainLookup.FindAsync(run, workflowId, id.Namespace(parsed), deadline).ConfigureAwait(false);
            ChainText.WriteLater(run.Terminal.Out, chain, command.Name, id.Namespace(parsed));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static void Write(TextWriter writer, ExplainWorkflowResponse response, Func<string, string> nameOf)
    {
        var planner = response.Planner.Length == 0 ? "no planner" : $"planned by {nameOf(response.Planner)}";
        var answeredBy = response.AnsweredBy == response.Planner ? "" : $", answered by {nameOf(response.AnsweredBy)}";
        writer.WriteLine(Printable.Line($"workflow {response.WorkflowId}  {EnumText.Of(response.State)}, {planner}{answeredBy}"));
        if (response.Tasks.Count == 0) writer.WriteLine("No task is waiting.");
        foreach (var task in response.Tasks)
            writer.WriteLine(Printable.Line($"{task.Task}  {EnumText.Of(task.State)}{Since(task)}: {task.Text}"));
        if (response.More > 0) writer.WriteLine(string.Create(CultureInfo.InvariantCulture, $"and {response.More} more"));
    }

    private static string Since(TaskExplanation task) => task.SinceUnixMs == 0 ? "" : $" since {UtcTimestamp.Text(task.SinceUnixMs)}";
}
