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
        var task = new Argument<string>("TASK") { Description = "Shows only this task, in any state.", Arity = ArgumentArity.ZeroOrOne, DefaultValueFactory = _ => "" };
        command.Add(task);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var workflowId = await id.ResolveAsync(run, parsed, mustBeSure: false, limit).ConfigureAwait(false);
            var answer = await run.AskAsync(run.Client.ExplainAsync(workflowId, parsed.GetValue(task) ?? "", id.Namespace(parsed), limit)).ConfigureAwait(false);
            var names = new NodeNames(run.Client);
            if (!run.IsJson) await names.LearnAsync(limit).ConfigureAwait(false);
            run.Print(answer, (writer, shown) => Write(writer, shown, names.Of));
            if (run.IsJson || answer.State != WorkflowState.Succeeded) return ExitCode.Ok;
            var chain = await ChainLookup.FindAsync(run, workflowId, id.Namespace(parsed), limit).ConfigureAwait(false);
            ChainText.WriteLater(run.Terminal.Out, chain, command.Name, id.Namespace(parsed));
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static void Write(TextWriter writer, ExplainWorkflowResponse answer, Func<string, string> nameOf)
    {
        var planner = answer.Planner.Length == 0 ? "no planner" : $"planned by {nameOf(answer.Planner)}";
        var by = answer.AnsweredBy == answer.Planner ? "" : $", answered by {nameOf(answer.AnsweredBy)}";
        writer.WriteLine(Printable.Line($"workflow {answer.WorkflowId}  {StateWord.Of(answer.State)}, {planner}{by}"));
        if (answer.Tasks.Count == 0) writer.WriteLine("No task is waiting.");
        foreach (var task in answer.Tasks) writer.WriteLine(Printable.Line($"{task.Task}  {StateWord.Of(task.State)}{Since(task)}: {task.Text}"));
        if (answer.More > 0) writer.WriteLine(string.Create(CultureInfo.InvariantCulture, $"and {answer.More} more"));
    }

    private static string Since(TaskExplanation task) => task.SinceUnixMs == 0 ? "" : $" since {Moment.Text(task.SinceUnixMs)}";
}
