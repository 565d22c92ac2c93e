using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The part of the planner that applies the decisions of <see cref="KeyArbiter"/>. It holds a workflow until it has its idempotency key,
/// and cancels a workflow that has lost that key. <c>advance</c> plans a workflow that has just been cancelled.
/// </summary>
internal sealed class KeyPlanner(
    TurnContext turn, CellStore store, RunWriter writes, KeyArbiter keys, IKeyCallRules calls, ReplanQueue replans,
    Action<WorkflowCells> advance)
{
    /// <summary>
    /// Cancels a workflow that has lost its key. After a partition, two workflows may have the same idempotency key (<c>Rivals</c>). One
    /// keeps the key, and the others are cancelled.
    /// </summary>
    public void YieldKey(WorkflowCells cells)
    {
        if (cells is not { Phase: WorkflowPhase.Active, Run: { } run, SupersededBy: { } holder } || run.Outcome.IsTerminal()) return;
        // A workflow method may have started on other owners, so it yields only if the conflicting run is known to have started.
        if (run.Method is not null && !cells.AwaitsKey && store.Find(holder)?.HasCommittedEntry != true) return;
        keys.ConfirmLoss(cells, holder);
        if (!keys.IsLossConfirmed(cells, holder) || (cells.AwaitsKey && !TrySettleCall(cells)))
        {
            replans.AddAfter(KeyArbiter.PollMs, cells.Id, HeldDecisions.WholeWorkflow);
            return;
        }

        if (cells.IsReplaced)
        {
            replans.AddNow(cells.SupersededBy!.Value);
        }
        else
        {
            turn.Outbox.Notify(new KeyYielded(cells.Id, holder));
            writes.WriteStop(cells, StopCause.Cancelled);
        }

        advance(cells);
    }

    /// <summary>
    /// Tries to decide who gets the workflow's key. Returns true if nothing of the workflow may be planned, because it has neither been
    /// given its key nor been stopped for losing it.
    /// </summary>
    public bool HoldForKey(WorkflowCells cells)
    {
        if (!cells.AwaitsKey) return false;

        // Held jobs that replace each other would otherwise stay open until a majority returns. A workflow method needs a majority anyway.
        if (cells is { HasReusableKey: true, Phase: not WorkflowPhase.Active, Method: null, HasStarted: false }) return false;
        if (cells.IsKeyUndecided && keys.Decide(cells) == KeyProgress.Decided)
        {
            foreach (var rival in cells.Rivals) replans.AddNow(rival.Id);
            YieldKey(cells);
        }

        // A tie also depends on repairs and on time, which wake no workflow.
        if (cells.IsKeyUndecided && cells.SharesPlace) replans.AddDelayed(cells.Id);
        else if (cells.IsKeyUndecided && !keys.AwaitsCheck(cells))
            replans.AddAfter(KeyArbiter.PollMs, cells.Id, HeldDecisions.WholeWorkflow);
        return cells.IsKeyUndecided || (cells.AwaitsKey && cells.Phase == WorkflowPhase.Active);
    }

    /// <summary>Settles a call that a minority has skipped for the workflow, if any. It must precede the workflow's first claim.</summary>
    public void SettleHeldSkip(WorkflowCells cells)
    {
        if (!HeldSkips.IsUnsettled(cells)) return;
        if (TrySettleSkip(cells)) PlanCopy(cells);
        else replans.AddAfter(KeyArbiter.PollMs, cells.Id, HeldDecisions.WholeWorkflow);
    }

    /// <summary>Does what remains to be done about the key of a finished workflow. Returns false if it can't yet.</summary>
    public bool TryConclude(WorkflowCells cells)
    {
        if (cells.HasRenewedKey) return TryRetainKey(cells);
        if (!cells.HasUnsettledCall) return !HeldSkips.IsUnsettled(cells);
        if (!TrySettleCall(cells))
        {
            replans.AddAfter(KeyArbiter.PollMs, cells.Id, HeldDecisions.WholeWorkflow);
            return false;
        }

        PlanCopy(cells);
        return true;
    }

    // Nothing else would plan the copy that may have been stored for a call.
    private void PlanCopy(WorkflowCells job)
    {
        foreach (var other in job.OthersWithKey()) replans.AddNow(other.Id);
    }

    // These are methods of their own, so that other jobs don't allocate the closures.
    private bool TrySettleCall(WorkflowCells job) => calls.TrySettleUnconfirmedCall(job, () => replans.AddNow(job.Id));

    private bool TrySettleSkip(WorkflowCells job) => calls.TrySettleHeldSkip(job, () => replans.AddNow(job.Id));

    private bool TryRetainKey(WorkflowCells job) => calls.TryRetainRenewedKey(job, () => replans.AddNow(job.Id));
}
