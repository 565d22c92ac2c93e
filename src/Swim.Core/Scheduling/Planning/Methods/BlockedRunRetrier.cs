using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Retries blocked runs of workflow methods before their backoff has elapsed. A run is blocked when its last attempt to run the method's
/// code (a decision) failed. It is retried early after a cancellation, and when the workers change, because a deployment may have fixed its
/// code.
/// </summary>
internal sealed class BlockedRunRetrier(TurnContext turn, CellStore store, SlotOfferTable offers, ReplanQueue replans)
{
    private const string WorkerTooOld = "WORKER_TOO_OLD";

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedSet<WorkflowId> _runs = [];
    private PoolDirectory? _seenWorkers;
    private long _nextCheckTicks;

    /// <summary>
    /// Returns true if a blocked run should be retried now. A run that is still backing off is also registered, and is planned again when
    /// the workers change.
    /// </summary>
    public bool ShouldRetryEarly(WorkflowCells root, MethodRun method, TaskStatus status)
    {
        if (method.BlockReason is not { } block) return false;

        // Setting `CancelFirstGeneration` makes the next attempt deliver the cancellation ahead of the input on which the run is blocked.
        var hasNewCancel = method.IsCancelPending && method.CancelFirstGeneration != status.Generation;
        if (hasNewCancel) method.CancelFirstGeneration = status.Generation;
        if (status.Detail.RetryAtUnixMs <= turn.Now.WallMs) return false;

        // A method that crashes its process changes the workers with each attempt, so it must keep its backoff.
        if (block.Code == LossPolicy.Poisoned) return false;
        var hasNewWorkers = method.WorkersAtLastTry?.Catalogs != offers.Directory.Catalogs;
        // The node of a newer worker may have come back with the same catalog as before.
        hasNewWorkers |= block.Code == WorkerTooOld && method.WorkersAtLastTry != offers.Directory;
        method.WorkersAtLastTry = offers.Directory;
        _runs.Add(root.Id);
        return hasNewWorkers || hasNewCancel;
    }

    public void Remove(WorkflowId run) => _runs.Remove(run);

    public void OnTick()
    {
        if (_runs.Count == 0 || _seenWorkers == offers.Directory || turn.Now.Ticks < _nextCheckTicks) return;
        _seenWorkers = offers.Directory;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        foreach (var id in _runs)
        {
            if (store.Find(id) is { Method: { } method } root) replans.AddNow(root, method.Task.Index);
        }

        _runs.Clear();
    }
}
