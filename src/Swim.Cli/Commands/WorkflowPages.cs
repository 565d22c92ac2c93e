using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>Reads lists of workflows page by page.</summary>
internal static class WorkflowPages
{
    private const int PageSizeMax = 1_000;

    /// <summary>The first <paramref name="limit"/> workflows from the request's place on, as one page; incomplete when one of its pages was.</summary>
    public static async Task<ListWorkflowsResponse> ReadAsync(SwimClient client, ListWorkflowsRequest request, int limit, CancellationToken cancel)
    {
        var all = new ListWorkflowsResponse { NextPageToken = request.PageToken };
        request = request.Clone();
        do
        {
            request.PageToken = all.NextPageToken;
            request.PageSize = Math.Min(limit - all.Workflows.Count, PageSizeMax);
            var page = await client.ListAsync(request, cancel).ConfigureAwait(false);
            if (!page.Workflows.All(workflow => IsMatch(request, workflow)))
                throw new BadInputException("--activity and --key need a node of version 0.5 or later. The node that answered is older.");
            all.Workflows.AddRange(page.Workflows.Take(request.PageSize));
            all.NextPageToken = page.NextPageToken;
            all.FilteredByTime = page.FilteredByTime;
            all.Incomplete |= page.Incomplete;
            all.BucketsUnreachable = Math.Max(all.BucketsUnreachable, page.BucketsUnreachable);
        }
        // A page that leads to itself would be read for ever.
        while (all.NextPageToken.Length > 0 && all.NextPageToken != request.PageToken && all.Workflows.Count < limit);

        return all;
    }

    // An older node passes over the conditions that it does not know, and 'swim bulk' would then act on all workflows.
    private static bool IsMatch(ListWorkflowsRequest request, WorkflowSummary workflow) =>
        (request.Activities.Count == 0 || request.Activities.Contains(workflow.Activity))
        && (request.Key.Length == 0 || request.Key == workflow.Key);
}
