using System.CommandLine;
using Grpc.Core;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Core.Contract.Journals;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// The options of <c>swim get</c> that select which steps of a workflow method to show, and the code that fetches those steps.
/// </summary>
internal sealed class StepChoice
{
    private const int LimitDefault = 100;

    private readonly Option<bool> _open = new("--open") { Description = "Lists only the open steps of a workflow method." };
    private readonly Option<bool> _failed = new("--failed") { Description = "Lists only failed steps. With --open, lists both kinds." };
    private readonly Option<int> _from = Number("--from", "Number of the first step to list.");
    private readonly Option<int> _limit = Number("--limit", $"Maximum number of steps. Default: {LimitDefault}.");

    public Option<int> One { get; } = Number("--step", "Shows only this step of a workflow method, with its values in full.");

    public IReadOnlyList<Option> OfList => [_open, _failed, _from, _limit];

    /// <summary>
    /// If the workflow is a workflow method, adds its status and steps to it. For any other workflow, the node rejects the list options.
    /// </summary>
    public async Task AddStepsAsync(CommandRun run, ParseResult parsed, Workflow workflow, CancellationToken cancel)
    {
        var isAsked = OfList.Any(option => parsed.GetResult(option) is { Implicit: false });
        try
        {
            if (workflow.Method is not null || isAsked) await ReadStepsAsync(run, parsed, workflow, cancel).ConfigureAwait(false);
        }
        catch (SwimException fault) when (!isAsked && fault.Status == StatusCode.Unavailable)
        {
            await run.Terminal.Error.WriteLineAsync(Printable.Line($"swim: The steps cannot be read now. {fault.Message}")).ConfigureAwait(false);
        }
    }

    private async Task ReadStepsAsync(CommandRun run, ParseResult parsed, Workflow workflow, CancellationToken cancel)
    {
        var limit = parsed.GetValue(_limit) is > 0 and var given ? given : LimitDefault;
        var status = run.Client.GetStatusAsync(new() { Namespace = workflow.Namespace, WorkflowId = workflow.WorkflowId }, cancel);
        var method = new WorkflowMethod { Status = await run.AskAsync(status).ConfigureAwait(false), Next = parsed.GetValue(_from) };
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
            var page = await run.AskAsync(run.Client.ListStepsAsync(request, cancel)).ConfigureAwait(false);
            method.Steps.Add(page.Steps);
            method.Next = page.Next;
        }
        while (method.Next > 0 && method.Steps.Count < limit);
        workflow.Method = method;
    }

    private static Option<int> Number(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "N",
        CustomParser = given =>
        {
            var number = WholeNumber.Read(given);
            if (number < 1 && !given.Parent!.Errors.Any()) given.AddError($"{name} must be 1 or more.");
            return number;
        },
    };
}
