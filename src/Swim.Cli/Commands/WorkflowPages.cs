using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Reads several pages of a workflow list, and combines them into one response.</summary>
internal static class WorkflowPages
{
    private const int PageSizeMax = 1_000;

    /// <summary>Reads the pages, and shows on a terminal what the command is waiting for, or how far a search has come.</summary>
    public static Task<ListWorkflowsResponse> ReadWithProgressAsync(
        CommandRun run, ListWorkflowsRequest request, int limit, CancellationToken cancel)
    {
        if (request.Search.Length == 0) return run.WaitForReplyAsync(ReadAsync(run.Client, request, limit, cancel));
        var progress = "Searching";
        var reading = ReadAsync(
            run.Client, request, limit,
            (found, unixMs) => progress = $"Searching: {found} found back to {UtcTimestamp.Text(unixMs)}", cancel);
        return WaitIndicator.ShowAsync(run.Terminal, () => $"{progress}. Press Ctrl+C to stop.", reading);
    }

    /// <summary>
    /// Returns up to <paramref name="limit"/> workflows, starting at the request's page token. The result is marked as incomplete if any
    /// page was.
    /// </summary>
    public static Task<ListWorkflowsResponse> ReadAsync(
        SwimClient client, ListWorkflowsRequest request, int limit, CancellationToken cancel) =>
        ReadAsync(client, request, limit, null, cancel);

    private static async Task<ListWorkflowsResponse> ReadAsync(
        SwimClient client, ListWorkflowsRequest request, int limit, Action<int, long>? onProgress, CancellationToken cancel)
    {
        var all = new ListWorkflowsResponse { NextPageToken = request.PageToken };
        request = request.Clone();
        do
        {
            request.PageToken = all.NextPageToken;
            request.PageSize = Math.Min(limit - all.Workflows.Count, PageSizeMax);
            var page = await client.ListAsync(request, cancel).ConfigureAwait(false);
            all.Workflows.AddRange(page.Workflows.Take(request.PageSize));
            all.NextPageToken = page.NextPageToken;
            all.FilteredByTime = page.FilteredByTime;
            all.FilteredBySearch = page.FilteredBySearch;
            all.Incomplete |= page.Incomplete;
            all.BucketsUnreachable = Math.Max(all.BucketsUnreachable, page.BucketsUnreachable);
            if (SearchPages.IsUnfinished(page)) onProgress?.Invoke(all.Workflows.Count, page.SearchedToUnixMs);
            else if (page.Workflows is [.., var last]) onProgress?.Invoke(all.Workflows.Count, last.CreatedUnixMs);
        }
        // A page token that doesn't advance would cause an endless loop.
        while (all.NextPageToken.Length > 0 && all.NextPageToken != request.PageToken && all.Workflows.Count < limit);

        return all;
    }
}
