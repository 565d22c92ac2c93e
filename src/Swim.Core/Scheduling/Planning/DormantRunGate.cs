using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Wakes the dormant runs on which the planning of a workflow depends: its own run, and the other runs with its key. The rules of keys
/// therefore never have to consider a dormant run. See docs/internals/dormant-runs.md.
/// </summary>
internal sealed class DormantRunGate(CellStore store, ArchiveLoader loads, ReplanQueue replans)
{
    private readonly HashSet<WorkflowId> _awaitingRead = [];

    /// <summary>Returns true if the workflow can be planned now. Otherwise it is planned again once the other runs are awake.</summary>
    public bool TryWakeFor(WorkflowId id)
    {
        if (!store.History.HasDormantFiles || store.Find(id) is not { OwningBucket: { } bucket } cells) return true;
        if (bucket.IsLoadedDormant(id.Place)) bucket.Unarchive(id.Place);
        if (cells is not { Lineage: null, MayShareKey: true, IsOpen: true, KeyPlace: var keyPlace }) return true;
        if (bucket.TryWakeAt(keyPlace)) return true;

        // This timer repeats the read if it can't start now, or fails.
        replans.AddDelayed(id);
        if (!_awaitingRead.Contains(id) && loads.TryLoad([keyPlace], bytes: 0, OnRead)) _awaitingRead.Add(id);
        return false;

        void OnRead(bool wereReadable)
        {
            _awaitingRead.Remove(id);
            if (store.Find(bucket.Number)?.TryWakeAt(keyPlace) == true) store.History.WokenWorkflows.Enqueue(id);
        }
    }
}
