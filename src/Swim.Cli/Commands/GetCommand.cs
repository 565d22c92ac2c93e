using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim get</c>, which shows a workflow or, depending on the options, its input, one task or one step.</summary>
internal sealed class GetCommand
{
    private readonly Command _command = new("get", "Shows a workflow: its tasks or steps, state and output.");
    private readonly WorkflowIdArgument _id;
    private readonly WideOption _wide = new();
    private readonly StepChoice _steps = new();
    private readonly Option<bool> _wait = new("--wait") { Description = "Waits for the workflow to finish; exit code 1 unless SUCCEEDED." };
    private readonly Option<string> _key = new("--key")
    {
        Description = "Finds the workflow by its job key. Use instead of ID.",
        HelpName = "KEY",
    };
    private readonly Option<bool> _input = new("--input") { Description = "Shows only the input, or the arguments of --task." };

    private readonly Option<int> _attempt =
        new("--attempt") { Description = "Attempt to show with --input and --task. Default: the latest.", HelpName = "N" };

    private readonly Option<string> _task =
        new("--task") { Description = "Shows only this task's output, in full.", HelpName = "TASK" };

    private GetCommand(CommandRunner runner)
    {
        _id = new WorkflowIdArgument(_command, isOptional: true);
        Option[] options = [_key, _wait, _task, _input, _attempt, _wide.Option, _steps.One, .. _steps.OfList];
        foreach (var option in options) _command.Add(option);
        _command.SetAction((parsed, cancel) =>
            runner.RunAsync(parsed, parsed.GetValue(_wait), (run, limit) => ShowAsync(run, parsed, limit), cancel));
        _command.Validators.Add(result =>
        {
            var hasId = result.GetResult(_command.Arguments[0]) is { Tokens.Count: > 0 };
            if (FaultIn(hasId, IsGiven) is { } fault) result.AddError(fault);

            bool IsGiven(Option option) =>
                option is Option<bool> flag ? result.GetValue(flag) : result.GetResult(option) is { Implicit: false };
        });
    }

    public static Command Create(CommandRunner runner) => new GetCommand(runner)._command;

    private string? FaultIn(bool hasId, Func<Option, bool> has) =>
        hasId == has(_key) ? "Give the ID of a workflow or --key, but not both."
        : has(_wait) && has(_task) ? "--wait and --task cannot be combined. Wait first, then get the task."
        : has(_wait) && has(_input) ? "--wait and --input cannot be combined: the input is known from the start."
        : has(_attempt) && !(has(_input) && has(_task)) ? "--attempt needs --input and --task."
        : has(_steps.One) && (has(_wait) || has(_task) || has(_input)) ? "--step cannot be combined with --wait, --task or --input."
        : _steps.OfList.FirstOrDefault(has) is { } listing && (has(_steps.One) || has(_task) || has(_input))
            ? $"{listing.Name} chooses from the list of steps, which --step, --task and --input do not show."
        : null;

    private async Task<int> ShowAsync(CommandRun run, ParseResult parsed, CancellationToken limit)
    {
        var (space, task) = (_id.Namespace(parsed), parsed.GetValue(_task) ?? "");
        var id = parsed.GetValue(_key) is { } key
            ? await run.AskAsync(JobCalls.FindIdAsync(run.Client, key, space, limit)).ConfigureAwait(false)
            : await _id.ResolveAsync(run, parsed, mustBeSure: false, limit).ConfigureAwait(false);
        if (parsed.GetValue(_steps.One) is > 0 and var step)
        {
            var page = run.Client.ListStepsAsync(new() { Namespace = space, WorkflowId = id, Step = step }, limit);
            var details = (await run.AskAsync(page).ConfigureAwait(false)).Steps[0];
            run.Print(details, (writer, shown) => MethodText.WriteStep(writer, shown, space));
        }
        else if (parsed.GetValue(_input))
        {
            var request = new V1.GetInputRequest { Namespace = space, WorkflowId = id, TaskId = task, Attempt = parsed.GetValue(_attempt) };
            var input = await run.AskAsync(run.Client.GetInputAsync(request, limit)).ConfigureAwait(false);
            run.Print(input, WorkflowText.WriteInput);
            // The headers go to standard error, so that standard output remains a single JSON value.
            if (!run.IsJson) WorkflowText.WriteHeaders(run.Terminal.Error, input);
        }
        else if (task.Length > 0)
        {
            run.Print(await run.AskAsync(run.Client.GetTaskAsync(id, task, space, limit)).ConfigureAwait(false), WorkflowText.WriteTask);
        }
        else
        {
            var waits = parsed.GetValue(_wait);
            var reading = waits ? WorkflowOutcome.EndAsync(run, id, space, limit) : run.AskAsync(run.Client.GetAsync(id, space, cancel: limit));
            var workflow = await reading.ConfigureAwait(false);
            workflow.Chain = await ChainLookup.WithNewestAsync(run, workflow.Chain, space, limit).ConfigureAwait(false);
            await _steps.AddStepsAsync(run, parsed, workflow, limit).ConfigureAwait(false);
            await WorkflowOutcome.ShowAsync(run, workflow, _wide.IsOn(run, parsed), limit).ConfigureAwait(false);
            if (waits) return WorkflowOutcome.CodeOf(workflow);
        }

        return ExitCode.Ok;
    }
}
