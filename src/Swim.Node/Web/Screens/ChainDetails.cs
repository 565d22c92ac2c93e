using Swim.Node.Web.Actions;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The dashboard's view of a run's chain. A chain is a series of runs of a workflow method, in which each run continued as the next.
/// </summary>
/// <param name="Position">The run's number, and the IDs of the related runs.</param>
/// <param name="Newest">The newest run. It is null unless this run has continued and the newest run can be read.</param>
internal sealed record ChainDetails(WorkflowChain Position, WorkflowSummary? Newest)
{
    // The API applies these actions to the newest run, whichever run of the chain a call names.
    private static readonly PageAction[] ChainActions = [PageAction.Signal, PageAction.Pause, PageAction.Resume, PageAction.Cancel];

    public bool HasContinued => Position.NextId.Length > 0;

    /// <summary>Returns null if the run belongs to no chain.</summary>
    public static async Task<ChainDetails?> ReadAsync(Visit visit, Workflow run)
    {
        if (run.Chain is not { } chain) return null;
        if (chain.NextId.Length == 0) return new ChainDetails(chain, null);
        if (chain.PreviousId.Length > 0)
        {
            // A run in the middle may not know the newest run, but the first run does.
            var request = new GetWorkflowRequest { Namespace = visit.Namespace, WorkflowId = chain.FirstId, PageSize = 1 };
            var first = await ApiResult.CaptureAsync(visit.Visitor.Workflows.GetWorkflowAsync(request)).ConfigureAwait(false);
            chain = new WorkflowChain(chain) { NewestId = first.Value?.Chain?.NewestId ?? chain.NewestId };
        }

        return new ChainDetails(chain, await visit.SummaryAsync(chain.NewestId).ConfigureAwait(false));
    }

    /// <summary>Returns the newest run if the action applies to it instead of this run, and null otherwise.</summary>
    public WorkflowSummary? TargetOf(PageAction action) => ChainActions.Contains(action) ? Newest : null;

    /// <summary>
    /// Returns true if the action gets no button. A continued run can't be rolled back, and the first run can't be deleted
    /// while the newest run exists.
    /// </summary>
    public bool Hides(PageAction action) =>
        (action == PageAction.RollBack && HasContinued) || (action == PageAction.Delete && Position.RunNumber == 1 && Newest is not null);
}
