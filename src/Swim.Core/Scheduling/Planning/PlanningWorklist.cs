using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Collects the workflows that this node must plan before the current turn (batch of inputs) ends, and passes them to the <c>Planner</c>.
/// Workflows are added when their cells change, and by <c>OpenWorkflowScanner</c> when this node takes over buckets.
/// </summary>
internal sealed class PlanningWorklist(
    CellStore store, Planner planner, ReadyTaskPipeline waiting, ClaimTracker claims, PlannerRole role, RunTable table,
    OpenWorkflowScanner scanner)
{
    private readonly PagedSet<WorkflowId> _due = new();

    /// <summary>True until all open workflows have been replanned after a change in the buckets that this node plans.</summary>
    public bool IsBehind => scanner.IsInProgress;

    public void Add(WorkflowId workflow) => _due.Put(workflow);

    /// <summary>Adds a workflow whose cells have changed, unless another node plans it.</summary>
    public void AddChanged(WorkflowId workflow)
    {
        if (role.Plans(workflow)) _due.Put(workflow);
    }

    public void Add(IEnumerable<WorkflowId> workflows)
    {
        foreach (var workflow in workflows) _due.Put(workflow);
    }

    public void AddBucket(int bucket) => scanner.Add(bucket);

    /// <summary>Adds all open workflows, and all workflows with tracked claims, which may have finished under another planner.</summary>
    public void AddAll()
    {
        scanner.AddAll();
        Add(claims.Workflows);
    }

    /// <summary>Plans all due workflows, including those from the scanner's next step.</summary>
    public void Plan()
    {
        var step = scanner.IsStepDue ? scanner.TakeStep() : null;
        if (step is not null) Add(step);
        for (AddWoken(); _due.Count > 0; AddWoken())
        {
            var next = _due.Min;
            _due.Remove(next);
            store.CloseRecordIfLarge();
            PlanNow(next);
            TrimIfMemoryIsLow();
        }

        if (step is null) return;
        foreach (var cells in step.Select(store.Find).OfType<WorkflowCells>()) table.TrimIfSmall(DerivedRun.Of(cells));
        waiting.LimitGate.PostponesRequests = scanner.IsFindingWork;
        if (scanner.IsInProgress) waiting.WakeNextTurn();
    }

    /// <summary>Plans a workflow immediately, for a command whose reply depends on the result.</summary>
    public void PlanNow(WorkflowId workflow)
    {
        if (role.Plans(workflow)) planner.Plan(workflow);
    }

    /// <inheritdoc cref="Planner.Forget"/>
    public void Forget(WorkflowId workflow) => planner.Forget(workflow);

    /// <summary>Drops the derived state of finished workflows early if memory is low.</summary>
    public void TrimIfMemoryIsLow()
    {
        if (store.Resources.IsMemoryFull) table.TrimFinished();
    }

    // If this node can't plan a woken workflow yet, the scan that follows a change of its role finds the workflow.
    private void AddWoken()
    {
        while (store.History.WokenWorkflows.TryDequeue(out var id))
        {
            if (!role.Plans(id) || store.Find(id) is not { } cells || !(cells.IsOpen || IdleInspector.NeedsReview(cells, table))) continue;
            DerivedRun.Of(cells).TouchAll();
            _due.Put(id);
        }
    }
}
