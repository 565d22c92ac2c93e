using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Lists the tasks that a workflow document would run, including those in loops and groups, for the response of <c>ValidateWorkflow</c>.
/// </summary>
internal static class PlanMapping
{
    private const int TasksMax = 10_000;

    public static IEnumerable<PlannedTask> ToProto(WorkflowDefinition definition) => TasksOf(definition, "").Take(TasksMax);

    private static IEnumerable<PlannedTask> TasksOf(WorkflowDefinition body, string path) => body.Tasks.SelectMany(task =>
        (task.Flow.Body is { } child ? TasksOf(child, $"{path}{task.Id}/") : []).Prepend(new PlannedTask
        {
            Path = path + task.Id,
            Tool = task.Tool,
            DependsOn = { task.DependsOn.Select(index => body.Tasks[index].Id) },
            When = task.Flow.When ?? "",
            UndoTool = task.Compensation?.Tasks[0].Tool ?? "",
            Repeats = task.Flow.Body?.Group?.IsRepeated == true,
        }));
}
