using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the delegated tools of a workflow method: those that its steps may use although the submitter has no grant for them. A tool is
/// delegated by the method's own list of grants, or by an operator who has unblocked the run. Neither passes on to another run, so grants
/// don't accumulate along a chain of calls.
/// </summary>
internal static class Delegation
{
    /// <summary>Returns the delegated tools of work that a run is about to start.</summary>
    /// <param name="run">The run of the method, which may be a child workflow.</param>
    /// <param name="declared">The method's list of grants.</param>
    /// <param name="body">The work to start, including its compensations.</param>
    public static IReadOnlyList<string> For(WorkflowCells run, IReadOnlyList<string> declared, WorkflowDefinition? body)
    {
        if (body is null || run.Submitter?.Grants is not { } submitter) return [];
        return
        [
            .. GuardedTools.Of(body).Where(tool => !submitter.MayUse(tool))
                .Where(tool => MethodGrants.Covers(declared, tool) || WasAdded(run, tool)),
        ];
    }

    /// <summary>Returns the tools that were delegated to the nearest step from this workflow upward.</summary>
    public static IReadOnlyList<string> StoredFor(WorkflowCells workflow) => workflow.MethodRoot is null
        ? []
        : workflow.SelfAndAncestors().FirstOrDefault(static candidate => candidate.IsStep)?.ParentStep?.Delegated ?? [];

    private static bool WasAdded(WorkflowCells run, string tool) => MethodGrants.CanDelegate(tool)
        && run.Root!.OfKind(CellKind.Intervention).Any(cell => CellPayloads.Read(cell, Intervention.Read).Grant == (run.Id, tool));
}
