using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>A job is a workflow of one task with a reserved ID. Its delay is a wait before that task, and is no work of its own.</summary>
internal static class Jobs
{
    /// <summary>The index of a delayed job's wait.</summary>
    public const int Wait = 0;

    public const string TaskId = "swim-job";

    /// <summary>The member of a job's input that has its delay or its time.</summary>
    public const string DueMember = "swim-due";

    /// <summary>The member that has a job's only argument, where that cannot be split into members.</summary>
    public const string ValueMember = "swim-value";

    public static bool IsDelayed(WorkflowDefinition definition) => definition.Tasks is [{ Tool: ControlTools.Wait }, { Id: TaskId }];
}
