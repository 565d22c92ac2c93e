using System.CommandLine;
using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Implements <c>swim list</c>, which lists the workflows of a namespace.</summary>
internal sealed class ListCommand(WorkflowFilter filter, HeaderFilter headers)
{
    private const int LimitDefault = 20;
    private const int LimitMax = 100_000;
    private const string ScheduledNote = "swim: RUNNING includes workflows that are scheduled for later; add --wide to see which, and when";
    private readonly Option<int> _limit = new("--limit", "-n")
    {
        Description = $"Maximum number of workflows, 1 to {LimitMax}.",
        HelpName = "N",
        DefaultValueFactory = _ => LimitDefault,
        CustomParser = WholeNumber.Read,
    };
    private readonly Option<string> _page = new("--page")
    {
        Description = "Page token printed by the previous call.",
        HelpName = "TOKEN",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<bool> _children = new("--children") { Description = "Includes child workflows." };
    private readonly WideOption _wide = new();

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("list", "Lists the workflows of a namespace, newest first, from all reachable nodes.");
        var filter = new WorkflowFilter(command);
        var headers = new HeaderFilter(command);
        var self = new ListCommand(filter, headers);
        foreach (var option in new Option[] { self._children, self._wide.Option, self._limit, self._page }) command.Add(option);
        command.SetAction((parsed, cancel) => runner.RunAsync(
            parsed, isLongRunning: filter.IsSearch(parsed) || headers.IsSet(parsed),
            (run, deadline) => self.RunAsync(run, parsed, deadline), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var limit = parsed.GetValue(_limit);
        if (limit is < 1 or > LimitMax) throw new BadInputException($"--limit {limit} is out of range: give 1 to {LimitMax}.");
        var request = filter.BuildRequest(parsed, TimeProvider.System);
        (request.PageToken, request.Children) = (parsed.GetValue(_page), parsed.GetValue(_children));
        var isOnScreen = run.Terminal.OutScreen is not null;
        request.Details = _wide.IsOn(run, parsed);
        var list = await headers.ReadAsync(run, parsed, request, limit, cancel).ConfigureAwait(false);
        if (request.Details) run.Print(list, (writer, result) => ListText.WriteWide(writer, result.Workflows, showFullIds: !isOnScreen));
        else run.Print(list, (writer, result) => ListText.Write(writer, result.Workflows, showFullIds: !isOnScreen));
        if (run.IsJson) return ExitCode.Ok;
        // Scripts depend on the plain table, so only a person who is reading standard error gets this note.
        if (!request.Details && run.Terminal.ErrorScreen is not null && list.Workflows.Any(IsScheduled))
            await run.Terminal.Error.WriteLineAsync(ScheduledNote).ConfigureAwait(false);
        if (list.NextPageToken.Length > 0)
            await run.Terminal.Error.WriteLineAsync(
                $"swim: there are more workflows; continue with --page {Printable.Line(list.NextPageToken)}").ConfigureAwait(false);
        if (list.Incomplete) await run.Terminal.Error.WriteLineAsync($"swim: {ListText.DescribeUnreachable(list)}").ConfigureAwait(false);
        return ExitCode.Ok;
    }

    private static bool IsScheduled(WorkflowSummary workflow) => workflow is { Paused: false, Activity: WorkflowActivity.Scheduled };
}
