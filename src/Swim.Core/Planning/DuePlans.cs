using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>The workflows that have to be planned before the call ends, as far as this node plans them.</summary>
internal sealed class DuePlans(CellStore store, Planner planner, Duties duties, RunTable table, OpenRuns runs)
{
    private readonly PagedSet<WorkflowId> _due = new();

    /// <summary>True until all workflows are planned anew after a change of duties.</summary>
    public bool IsBehind => runs.IsUnderWay;

    public void Add(WorkflowId workflow) => _due.Put(workflow);

    /// <summary>A cell of it has changed. Most are of workflows that others plan.</summary>
    public void AddChanged(WorkflowId workflow)
    {
        if (duties.Plans(workflow)) _due.Put(workflow);
    }

    public void Add(IEnumerable<WorkflowId> workflows)
    {
        foreach (var workflow in workflows) _due.Put(workflow);
    }

    public void AddBucket(int bucket) => runs.Add(bucket);

    /// <summary>With those whose claims this node still watches: they may have ended while another planned.</summary>
    public void AddAll()
    {
        runs.AddAll();
        Add(planner.Claims.Workflows);
    }

    /// <summary>A plan changes only the workflow that it is about, and rivals for its key, which it plans as well.</summary>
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
            RestIfTight();
        }

        if (step is null) return;
        foreach (var cells in step.Select(store.Find).OfType<WorkflowCells>()) table.RestIfSmall(DerivedRun.Of(cells));
        planner.Waiting.Gates.PostponesAsking = runs.IsFindingWork;
        if (runs.IsUnderWay) planner.Waiting.CallNext();
    }

    /// <summary>For a command whose answer depends on the plan.</summary>
    public void PlanNow(WorkflowId workflow)
    {
        if (duties.Plans(workflow)) planner.Plan(workflow);
    }

    /// <summary>Where memory is short, what was derived of ended workflows goes at once.</summary>
    public void RestIfTight()
    {
        if (store.Commons.IsTight) table.RestEnded();
    }
}
