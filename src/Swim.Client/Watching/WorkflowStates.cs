using Swim.V1;

namespace Swim.Client;

/// <summary>Provides extension methods for <see cref="WorkflowState"/>.</summary>
public static class WorkflowStates
{
    /// <summary>Determines whether a workflow in the specified state has finished.</summary>
    /// <param name="state">The state to check.</param>
    /// <returns>
    /// <see langword="true"/> for <c>Succeeded</c>, <c>Partial</c>, <c>Failed</c> and <c>Cancelled</c>; otherwise, <see langword="false"/>.
    /// </returns>
    public static bool HasEnded(this WorkflowState state) =>
        state is WorkflowState.Succeeded or WorkflowState.Partial or WorkflowState.Failed or WorkflowState.Cancelled;
}
