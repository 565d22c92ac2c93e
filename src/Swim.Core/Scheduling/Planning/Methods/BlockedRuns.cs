using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Credits;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Retries blocked runs of workflow methods before their backoff has elapsed. A run is blocked when its last decision failed. It is retried
/// early after a cancellation, and when the workers change, because a deployment may have fixed its code.
/// </summary>
internal sealed class BlockedRuns(ReplicaCall call, CellStore store, Offers offers, Agenda agenda)
{
    private const string WorkerTooOld = "WORKER_TOO_OLD";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedSet<WorkflowId> _runs = [];
    private PoolDirectory? _workers;
    private long _lookTicks;

    /// <summary>
    /// Returns true if a blocked run should be retried now. A run that is still backing off is also registered, and is planned again when
    /// the workers change.
    /// </summary>
    public bool TryHasten(WorkflowCells root, MethodRun method, TaskStatus status)
    {
        if (method.Block is not { } block) return false;
        var hasNewCancel = method.IsCancelPending && method.CancelOvertakesIn != status.Generation;
        if (hasNewCancel) method.CancelOvertakesIn = status.Generation;
        if (status.Detail.RetryAtUnixMs <= call.Now.WallMs) return false;

        // A method that crashes its process changes the workers with each attempt, so it must keep its backoff.
        if (block.Code == Losses.Poisoned) return false;
        var hasNewWorkers = method.TriedWith?.Catalogs != offers.Directory.Catalogs;
        // The node of a newer worker may have come back with the same catalog as before.
        hasNewWorkers |= block.Code == WorkerTooOld && method.TriedWith != offers.Directory;
        method.TriedWith = offers.Directory;
        _runs.Add(root.Id);
        return hasNewWorkers || hasNewCancel;
    }

    public void Forget(WorkflowId run) => _runs.Remove(run);

    public void Tend()
    {
        if (_runs.Count == 0 || _workers == offers.Directory || call.Now.Ticks < _lookTicks) return;
        _workers = offers.Directory;
        _lookTicks = call.Now.After(LookPeriod);
        foreach (var id in _runs)
        {
            if (store.Find(id) is { Method: { } method } root) agenda.Soon(root, method.Task.Index);
        }

        _runs.Clear();
    }
}
