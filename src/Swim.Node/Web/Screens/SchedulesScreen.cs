using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The data for the dashboard's Schedules screen: one page of schedules with their last runs, and optionally the details of a selected
/// schedule.
/// </summary>
internal sealed record SchedulesScreen(ListSchedulesResponse List, IReadOnlyList<WorkflowSummary?> LastRuns)
    : Screen("Schedules", "schedules")
{
    private const int PageSize = 25, RunsShown = 10;

    public Schedule? Selected { get; private init; }

    public ApiResult<ListWorkflowsResponse>? RunsOfSelected { get; private init; }

    public static async Task<SchedulesScreen> ReadAsync(Visit visit)
    {
        // `visit` is the page request. `Visitor.Schedules` is an API client, and `Address` has the query parameters.
        var (api, namespaceName) = (visit.Visitor.Schedules, visit.Namespace);
        var (search, after) = (visit.Address["q"].Trim(), visit.Address["after"]);
        var list = await api.ListSchedulesAsync(
            new() { Namespace = namespaceName, PageSize = PageSize, PageToken = after, NameContains = search })
            .ConfigureAwait(false);
        var lastRuns = new List<WorkflowSummary?>();
        // The requests are sequential, because a node limits the number of concurrent list requests.
        foreach (var id in list.Schedules.Select(static schedule => schedule.LastRunId))
            lastRuns.Add(id.Length == 0 ? null : await LastRunAsync(visit, id).ConfigureAwait(false));
        var screen = new SchedulesScreen(list, lastRuns);
        if (visit.Address["schedule"] is not [_, ..] name) return screen;
        var runs = new ListWorkflowsRequest
        {
            Namespace = namespaceName,
            Labels = { $"schedule={name}" },
            PageSize = RunsShown,
            Details = true,
        };
        return screen with
        {
            Selected = await api.GetScheduleAsync(new() { Namespace = namespaceName, Name = name }).ConfigureAwait(false),
            RunsOfSelected = await ApiResult.CaptureAsync(visit.Visitor.Workflows.ListWorkflowsAsync(runs)).ConfigureAwait(false),
        };
    }

    // If the run has continued in a chain that counts as one piece of work, the chain's newest run has the outcome.
    private static async Task<WorkflowSummary?> LastRunAsync(Visit visit, string id)
    {
        var run = await visit.SummaryAsync(id).ConfigureAwait(false);
        if (run is not { State: WorkflowState.Succeeded }) return run;
        var request = new GetWorkflowRequest { Namespace = visit.Namespace, WorkflowId = id, PageSize = 1, FollowChain = true };
        var current = (await ApiResult.CaptureAsync(visit.Visitor.Workflows.GetWorkflowAsync(request)).ConfigureAwait(false)).Value;
        return current is null ? null : current.WorkflowId == id ? run : await visit.SummaryAsync(current.WorkflowId).ConfigureAwait(false);
    }
}
