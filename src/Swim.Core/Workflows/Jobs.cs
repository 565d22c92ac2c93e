using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>A job is a workflow of one task with a reserved ID. Its delay is a wait before that task, and is no work of its own.</summary>
internal static class Jobs
{
    /// <summary>The index of a delayed job's wait.</summary>
    public const int Wait = 0;

    public const string TaskId = "swim-job";

    public static bool IsDelayed(WorkflowDefinition definition) => definition.Tasks is [{ Tool: ControlTools.Wait }, { Id: TaskId }];
}
