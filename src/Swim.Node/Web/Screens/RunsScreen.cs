using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The data for the dashboard's home screen: the runs that need attention, the activity of the last 15 minutes, and the runs that match the
/// filter.
/// </summary>
internal sealed record RunsScreen(ApiResult<GetOverviewResponse> Overview, ApiResult<ListWorkflowsResponse> List, bool IsFiltered)
    : Screen("Runs", "")
{
    private const int PageSize = 30;
    private const int BlockedShown = 5;

    /// <summary>The newest blocked runs. The list is empty if a filter is active.</summary>
    public IReadOnlyList<WorkflowSummary> Blocked { get; private init; } = [];

    public long BlockedCount =>
        Overview.Value?.Concerns.FirstOrDefault(static count => count.Concern == RunConcern.Blocked)?.Workflows ?? 0;

    public static async Task<RunsScreen> ReadAsync(Visit visit)
    {
        var list = await ApiResult.CaptureAsync(ListAsync(visit)).ConfigureAwait(false);
        if (list.Problem is { Status: StatusCodes.Status403Forbidden, Error: var error })
            throw ApiErrors.Of(StatusCode.PermissionDenied, error);
        var overview = await ApiResult.CaptureAsync(visit.Visitor.Workflows.GetOverviewAsync(new() { Namespace = visit.Namespace }))
            .ConfigureAwait(false);
        var screen = new RunsScreen(overview, list, RunSearch.Fields.Any(field => visit.Address[field].Length > 0))
        {
            Status = list.Problem?.Status ?? StatusCodes.Status200OK,
        };
        if (screen.IsFiltered || screen.BlockedCount == 0) return screen;
        var blocked = visit.Visitor.Workflows.ListWorkflowsAsync(
            new() { Namespace = visit.Namespace, Concern = RunConcern.Blocked, Details = true, PageSize = BlockedShown });
        return screen with { Blocked = (await ApiResult.CaptureAsync(blocked).ConfigureAwait(false)).Value?.Workflows ?? [] };
    }

    private static async Task<ListWorkflowsResponse> ListAsync(Visit visit)
    {
        var search = await RunSearch.CreateAsync(visit).ConfigureAwait(false);
        return await search.PageAsync(PageSize, visit.Address["after"]).ConfigureAwait(false);
    }
}
