using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>An attempt that the planner wants to start, and has not claimed yet.</summary>
internal readonly record struct NextAttempt(WorkflowCells Cells, TaskDefinition Task, int Generation, int Number)
{
    public TaskRef Ref => new(Cells.Id, Task.Index);
}
