using System.CommandLine;
using Grpc.Core;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Core.Contract;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// The options of <c>swim get</c> that select which steps of a workflow method to show, and the code that fetches those steps.
/// </summary>
internal sealed class StepListOptions
{
    private const int LimitDefault = 100;

    private readonly Option<bool> _open = new("--open") { Description = "Lists only the open steps of a workflow method." };
    private readonly Option<bool> _failed = new("--failed") { Description = "Lists only failed steps. With --open, lists both kinds." };
    private readonly Option<int> _from = PositiveNumberOption("--from", "Number of the first step to list.");
    private readonly Option<int> _limit = PositiveNumberOption("--limit", $"Maximum number of steps. Default: {LimitDefault}.");

    public Option<int> SingleStep { get; } = PositiveNumberOption(
        "--step", "Shows only this step of a workflow method, with its values in full.");

    public IReadOnlyList<Option> ListOptions => [_open, _failed, _from, _limit];

    /// <summary>
    /// If the workflow is a workflow method, adds its status and steps to it. For any other workflow, the node rejects the list options.
    /// </summary>
    public async Task AddStepsAsync(CommandRun run, ParseResult parsed, Workflow workflow, CancellationToken cancel)
    {
        var hasListOption = ListOptions.Any(option => parsed.GetResult(option) is { Implicit: false });
        try
        {
            if (workflow.Method is not null || hasListOption) await ReadStepsAsync(run, parsed, workflow, cancel).ConfigureAwait(false);
        }
        catch (SwimException exception) when (!hasListOption && exception.Status == StatusCode.Unavailable)
        {
            await run.Terminal.Error.WriteLineAsync(
                Printable.Line($"swim: The steps cannot be read now. {exception.Message}")).ConfigureAwait(false);
        }
    }

    private async Task ReadStepsAsync(CommandRun run, ParseResult parsed, Workflow workflow, CancellationToken cancel)
    {
        var limit = parsed.GetValue(_limit) is > 0 and var requested ? requested : LimitDefault;
        var status = run.Client.GetStatusAsync(new() { Namespace = workflow.Namespace, WorkflowId = workflow.WorkflowId }, cancel);
        var method =
            new WorkflowMethod { Status = await run.WaitForReplyAsync(status).ConfigureAwait(false), Next = parsed.GetValue(_from) };
        do
        {
            var request = new ListStepsRequest
            {
                Namespace = workflow.Namespace,
                WorkflowId = workflow.WorkflowId,
                From = method.Next,
                PageSize = Math.Min(limit - method.Steps.Count, ListStepsCommand.LimitMax),
                Open = parsed.GetValue(_open),
                Failed = parsed.GetValue(_failed),
            };
            var page = await run.WaitForReplyAsync(run.Client.ListStepsAsync(request, cancel)).ConfigureAwait(false);
            method.Steps.Add(page.Steps);
            method.Next = page.Next;
        }
        while (method.Next > 0 && method.Steps.Count < limit);
        workflow.Method = method;
    }

    private static Option<int> PositiveNumberOption(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "N",
        CustomParser = argument =>
        {
            var number = WholeNumber.Read(argument);
            if (number < 1 && !argument.Parent!.Errors.Any()) argument.AddError($"{name} must be 1 or more.");
            return number;
        },
    };
}
