using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Graphs;

/// <summary>
/// Builds the dashboard's graph for a run, with the state of each box. A loop is a single box that shows the progress of its child
/// workflow.
/// </summary>
internal static class RunGraph
{
    // The number of child workflows to read is limited, because each costs two API calls.
    private const int ChildrenMax = 12;
    private const int SampledTasks = 20;

    public static async Task<Graph?> DrawAsync(Visit visit, IReadOnlyList<TaskGroup> groups)
    {
        if (groups.Count == 0) return null;
        var (boxes, children) = (new List<GraphBox>(), 0);
        foreach (var group in groups)
        {
            var box = group.Tasks is [var task] ? BoxOf(visit, task) : BoxOf(visit, group);
            var showsChild = group.Tasks is [{ ChildId.Length: > 0 }] && children++ < ChildrenMax;
            boxes.Add(showsChild ? await WithChildAsync(visit, box, group.Tasks[0].ChildId).ConfigureAwait(false) : box);
        }

        return new Graph(groups, boxes);
    }

    private static GraphBox BoxOf(Visit visit, V1.Task task)
    {
        var look = Look.Of(task);
        var time = task is { StartedUnixMs: > 0, State: TaskState.Running or TaskState.Succeeded or TaskState.Failed }
            ? $" · {visit.Clock.Duration(task.StartedUnixMs, task.FinishedUnixMs)}"
            : "";
        var link = $"{visit.Address.WithoutDialog.Without("attempt").With("task", task.Id)}#task";
        return new GraphBox(task.Id, look.Word + time, look, link) { IsSelected = visit.Address["task"] == task.Id };
    }

    private static GraphBox BoxOf(Visit visit, TaskGroup group)
    {
        var look = Look.Of(group.Tasks.MinBy(TaskGroups.DisplayPriority)!);
        var finished = group.Tasks.Count(static task => task.State >= TaskState.Succeeded);
        var detail = DetailOf(look, group.Tasks.Count, finished, group.Tasks.Count(static task => task.State == TaskState.Failed));
        var link = $"{visit.Address.WithoutDialog.Without("from").With("group", group.Id)}#tasks";
        return new GraphBox(Graph.TitleOf(group), detail, look, link)
        {
            IsCollapsed = true,
            IsSelected = visit.Address["group"] == group.Id,
        };
    }

    private static string DetailOf(Look look, int tasks, int finished, int failed)
    {
        var progress = finished < tasks ? $"{100L * finished / tasks} % ended" : null;
        var failures = failed > 0 ? $"{DisplayText.Number(failed)} failed" : null;
        return string.Join(", ", new[] { progress, failures }.OfType<string>().DefaultIfEmpty(look.Word));
    }

    // The counts come from the child's summary, and its first tasks show whether it is a loop. The cost of neither grows with the size of
    // the loop.
    private static async Task<GraphBox> WithChildAsync(Visit visit, GraphBox box, string id)
    {
        var request = new GetWorkflowRequest { Namespace = visit.Namespace, WorkflowId = id, PageSize = SampledTasks };
        var firstPage = await ApiResult.CaptureAsync(visit.Visitor.Workflows.GetWorkflowAsync(request)).ConfigureAwait(false);
        if (firstPage.Value is not { } child || await visit.SummaryAsync(id).ConfigureAwait(false) is not { Tasks: > 0 } counts) return box;
        var baseIds = child.Tasks.Select(static task => TaskGroups.BaseIdOf(task.Id)).Distinct().ToList();
        var isLoop = child.Tasks.Count > 0 && baseIds[0] != child.Tasks[0].Id
            && (baseIds.Count < SampledTasks || counts.Tasks <= SampledTasks);
        return box with
        {
            Title = isLoop ? $"{DisplayText.Number(counts.Tasks / baseIds.Count)} × {box.Title}" : box.Title,
            Detail = DetailOf(box.Look, counts.Tasks, counts.TasksDone, counts.TasksFailed),
            Link = $"{visit.Address.Run(id)}",
            IsCollapsed = true,
        };
    }
}
