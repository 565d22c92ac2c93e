using System.CommandLine;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim merges</c>, which lists tasks that ran twice, typically on both sides of a network partition, and shows which result
/// was kept.
/// </summary>
internal sealed class MergesCommand
{
    private const int LimitDefault = 20;
    private const int LimitMax = 10_000;
    private const int PageSizeMax = 100;

    private readonly WorkflowIdArgument _id;
    private readonly Option<string> _since = new("--since")
    {
        Description = "Only workflows with a duplicate execution or a superseded job key within this duration, such as "
            + "30m or 24h. Maximum: 7 days.",
        HelpName = "TIME",
    };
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

    private MergesCommand(Command command)
    {
        _id = new WorkflowIdArgument(command, isOptional: true);
        foreach (var option in new Option[] { _since, _limit, _page }) command.Add(option);
    }

    public static Command Create(CommandRunner runner)
    {
        var command = new Command(
            "merges",
            "Shows tasks that ran twice, as in a network partition, which result was kept and why, and which tasks used "
                + "a replaced result. With an ID, shows one workflow.");
        var self = new MergesCommand(command);
        command.SetAction((parsed, cancel) =>
            runner.RunAsync(parsed, isLongRunning: false, (run, deadline) => self.RunAsync(run, parsed, deadline), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        var limit = parsed.GetValue(_limit);
        if (limit is < 1 or > LimitMax) throw new BadInputException($"--limit {limit} is out of range: give 1 to {LimitMax}.");
        var sinceUnixMs = ParseSince(parsed.GetValue(_since));
        var workflowId = await _id.ResolveAsync(run, parsed, requireCertainty: false, cancel).ConfigureAwait(false);
        var namespaceName = _id.Namespace(parsed);
        var merges = workflowId.Length > 0
            ? MergesOf(await run.WaitForReplyAsync(run.Client.GetAsync(workflowId, namespaceName, cancel: cancel)).ConfigureAwait(false),
                sinceUnixMs)
            : await run.WaitForReplyAsync(
                ReadAsync(run.Client,
                    new ListMergesRequest { Namespace = namespaceName, SinceUnixMs = sinceUnixMs, PageToken = parsed.GetValue(_page) },
                    limit, cancel)).ConfigureAwait(false);
        var names = new NodeNames(run.Client);
        if (!run.IsJson) await names.RefreshAsync(cancel).ConfigureAwait(false);
        run.Print(merges, (writer, result) => MergesText.Write(writer, result, names.Of));
        if (run.IsJson) return ExitCode.Ok;
        if (merges.NextPageToken.Length > 0)
            await run.Terminal.Error.WriteLineAsync(
                $"swim: there are more workflows; continue with --page {Printable.Line(merges.NextPageToken)}").ConfigureAwait(false);
        if (merges.Incomplete)
            await run.Terminal.Error.WriteLineAsync($"swim: {ListText.DescribeUnreachable(merges.BucketsUnreachable)}").ConfigureAwait(
                false);
        return ExitCode.Ok;
    }

    private static long ParseSince(string? text)
    {
        if (text is null) return 0;
        if (!Duration.TryParse(text, out var duration))
            throw new BadInputException($"--since '{text}' is not a duration: use for example 30m or 24h, at most 7 days.");
        return DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - (long)duration.TotalMilliseconds;
    }

    private static ListMergesResponse MergesOf(Workflow workflow, long sinceUnixMs)
    {
        var response = new ListMergesResponse();
        if (workflow.Merges is { } merges && merges.LatestUnixMs >= sinceUnixMs)
            response.Workflows.Add(new WorkflowMerges
            {
                WorkflowId = workflow.WorkflowId,
                Name = workflow.Name,
                State = workflow.State,
                Namespace = workflow.Namespace,
                Merges = merges,
            });
        return response;
    }

    private static async Task<ListMergesResponse> ReadAsync(
        SwimClient client, ListMergesRequest request, int limit, CancellationToken cancel)
    {
        var all = new ListMergesResponse { NextPageToken = request.PageToken };
        do
        {
            request.PageToken = all.NextPageToken;
            request.PageSize = Math.Min(limit - all.Workflows.Count, PageSizeMax);
            var page = await client.MergesAsync(request, cancel).ConfigureAwait(false);
            all.Workflows.AddRange(page.Workflows.Take(request.PageSize));
            all.NextPageToken = page.NextPageToken;
            all.Incomplete |= page.Incomplete;
            all.BucketsUnreachable = Math.Max(all.BucketsUnreachable, page.BucketsUnreachable);
        }
        // A page token that doesn't advance would cause an endless loop.
        while (all.NextPageToken.Length > 0 && all.NextPageToken != request.PageToken && all.Workflows.Count < limit);

        return all;
    }
}
