using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs;

namespace Swim.Core.Planning;

/// <summary>The workflows that have to be planned before the call ends, as far as this node plans them.</summary>
internal sealed class DuePlans(CellStore store, Planner planner, Duties duties, RunTable table, OpenRuns runs)
{
    private readonly SortedSet<WorkflowId> _due = [];

    public void Add(WorkflowId workflow) => _due.Add(workflow);

    /// <summary>A cell of it has changed. Most are of workflows that others plan.</summary>
    public void AddChanged(WorkflowId workflow)
    {
        if (duties.Plans(workflow)) _due.Add(workflow);
    }

    public void Add(IEnumerable<WorkflowId> workflows) => _due.UnionWith(workflows);

    public void AddBucket(int bucket) => Add(runs.Of(bucket));

    public void AddAll() => Add(runs.All());

    /// <summary>A plan changes only the workflow that it is about, and rivals for its key, which it plans as well.</summary>
    public void Plan()
    {
        while (_due.Count > 0)
        {
            var next = _due.Min;
            _due.Remove(next);
            store.CutIfWide();
            PlanNow(next);
            RestIfTight();
        }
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
