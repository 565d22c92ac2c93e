using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>The workflows that this node must plan before the turn ends.</summary>
internal sealed class DuePlans(CellStore store, Planner planner, Duties duties, RunTable table, OpenRuns runs)
{
    private readonly PagedSet<WorkflowId> _due = new();

    /// <summary>True until all workflows are planned anew after a change of duties.</summary>
    public bool IsBehind => runs.IsUnderWay;

    public void Add(WorkflowId workflow) => _due.Put(workflow);

    /// <summary>Adds a workflow whose cells have changed, unless another node plans it.</summary>
    public void AddChanged(WorkflowId workflow)
    {
        if (duties.Plans(workflow)) _due.Put(workflow);
    }

    public void Add(IEnumerable<WorkflowId> workflows)
    {
        foreach (var workflow in workflows) _due.Put(workflow);
    }

    public void AddBucket(int bucket) => runs.Add(bucket);

    /// <summary>Adds all open workflows, and those with watched claims, which may have finished under another planner.</summary>
    public void AddAll()
    {
        runs.AddAll();
        Add(planner.Claims.Workflows);
    }

    /// <summary>Plans all due workflows. Planning one changes only that workflow and the rivals for its key.</summary>
    public void Plan()
    {
        var step = runs.IsStepDue ? runs.TakeStep() : null;
        if (step is not null) Add(step);
        while (_due.Count > 0)
        {
            var next = _due.Min;
            _due.Remove(next);
            store.CutIfWide();
            PlanNow(next);
            TrimIfMemoryIsLow();
        }

        if (step is null) return;
        foreach (var cells in step.Select(store.Find).OfType<WorkflowCells>()) table.RestIfSmall(DerivedRun.Of(cells));
        planner.Waiting.Gates.PostponesAsking = runs.IsFindingWork;
        if (runs.IsUnderWay) planner.Waiting.WakeNextTurn();
    }

    /// <summary>For a command whose answer depends on the plan.</summary>
    public void PlanNow(WorkflowId workflow)
    {
        if (duties.Plans(workflow)) planner.Plan(workflow);
    }

    /// <summary>Drops the derived state of finished workflows early.</summary>
    public void TrimIfMemoryIsLow()
    {
        if (store.Commons.IsTight) table.RestEnded();
    }
}
