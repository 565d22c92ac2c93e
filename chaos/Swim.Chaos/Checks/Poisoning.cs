using Swim.V1;

namespace Swim.Chaos;

/// <summary>
/// A node cannot know who killed it, so a task that loses three nodes is POISONED. Where a scenario kills again and again, that is the
/// right end of the rare task that it hits each time.
/// </summary>
internal static class Poisoning
{
    private const int Nodes = 3;

    /// <summary>True for the scenarios that can hit one task so often.</summary>
    public static bool IsPossibleIn(string scenario) => scenario is "kill-loop" or "power-loss";

    /// <summary>True when the workflow failed for that reason alone, and shows the lost attempts.</summary>
    public static bool Explains(Workflow? workflow) =>
        workflow is { State: WorkflowState.Failed or WorkflowState.Partial }
        && workflow.Tasks.Where(static task => task.State is not (TaskState.Succeeded or TaskState.Skipped)).ToList() is [var failed]
        && failed.Error?.Code == "POISONED"
        && failed.Attempts.Where(static one => one.Error?.Code == "LOST").DistinctBy(static one => one.Executor).Count() >= Nodes;
}
