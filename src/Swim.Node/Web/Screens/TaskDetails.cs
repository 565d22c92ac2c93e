using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>The dashboard's details for one task, with the arguments and the log of one of its attempts.</summary>
/// <param name="Path">The task's path from the displayed run, through any child workflows.</param>
/// <param name="Found">The workflow, filtered to this task.</param>
/// <param name="Arguments">The attempt's arguments, in which secrets appear only by name.</param>
/// <param name="Log">The attempt's log, which also identifies the attempt.</param>
internal sealed record TaskDetails(
    string Path, ApiResult<Workflow> Found, ApiResult<GetInputResponse> Arguments, ApiResult<GetLogsResponse> Log)
{
    public V1.Task? Task => Found.Value?.Tasks.FirstOrDefault();

    public static async Task<TaskDetails> ReadAsync(Visit visit, string id, string path)
    {
        var (api, namespaceName, attempt) = (visit.Visitor.Workflows, visit.Namespace, visit.Address.Number("attempt"));
        var found = ApiResult.CaptureAsync(api.GetWorkflowAsync(new() { Namespace = namespaceName, WorkflowId = id, TaskId = path }));
        var arguments = ApiResult.CaptureAsync(
            api.GetInputAsync(new() { Namespace = namespaceName, WorkflowId = id, TaskId = path, Attempt = attempt }));
        var log = ApiResult.CaptureAsync(
            api.GetLogsAsync(new() { Namespace = namespaceName, WorkflowId = id, TaskId = path, Attempt = attempt }));
        return new TaskDetails(
            path, await found.ConfigureAwait(false), await arguments.ConfigureAwait(false), await log.ConfigureAwait(false));
    }
}
