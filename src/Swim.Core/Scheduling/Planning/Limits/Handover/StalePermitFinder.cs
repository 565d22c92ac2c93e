using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Frees the permits that nobody will release after a change of members, and that would otherwise block their limit for a lease. A release
/// may have gone to the previous owner, or an attempt may have finished before its new planner found it running. So a limit's owner asks
/// about each permit that hasn't been confirmed since the change. A permit is freed only on evidence that it has ended, never on silence.
/// </summary>
internal sealed class StalePermitFinder(TurnContext turn, CellStore store, LimitOwner owner, LimitGate gate)
{
    private const int PermitsPerQueryRoundMax = 8 * PermitAsks.CountMax;

    private static readonly TimeSpan QueryPeriod = TimeSpan.FromMilliseconds(100);

    private long _nextQueryTicks = long.MinValue;

    /// <summary>Sends the queries that are due. Call it after <see cref="LimitOwner.Flush"/>.</summary>
    public void Flush()
    {
        if (!owner.HasUnconfirmed || turn.Now.Ticks < _nextQueryTicks || !store.System.Level.IsActive(ClusterVersion.V7)) return;
        _nextQueryTicks = turn.Now.After(QueryPeriod);

        // While the process that requested a permit is up, only it can know that it won't start the attempt.
        var permits = owner.Unconfirmed.Take(PermitsPerQueryRoundMax);
        Query(turn.Self, permits, permit => IsIssuerUp(permit) ? permit.Planner : PlannerOf(permit));
    }

    public void OnQuery(PermitQuery query)
    {
        List<IssuedPermit> ended = [], handedOver = [];
        foreach (var permit in query.Permits)
        {
            var state = permit.Planner == turn.Self ? gate.PermitTableOf(permit.Id.Key).StateOf(permit.Id) : PermitState.Foreign;
            if (state == PermitState.InUse) continue;

            // A running attempt gets a new permit when the limits of its handler change. The old one counts until that has arrived.
            if (state == PermitState.Released ? !IsRunning(permit.Id) : HasEnded(permit.Id)) ended.Add(permit);
            else if (state == PermitState.HandedOver && PlannerOf(permit) != turn.Self) handedOver.Add(permit);
        }

        if (ended.Count > 0) turn.Send(query.Owner, new PermitsEnded(ended));
        Query(query.Owner, handedOver, PlannerOf);
    }

    private void Query(NodeId limitOwner, IEnumerable<IssuedPermit> permits, Func<IssuedPermit, NodeId> receiverOf)
    {
        foreach (var group in permits.GroupBy(receiverOf).Where(static group => group.Key != NodeId.None))
        {
            foreach (var part in group.Chunk(PermitAsks.CountMax)) turn.Send(group.Key, new PermitQuery(limitOwner, part));
        }
    }

    private bool IsIssuerUp(IssuedPermit permit) =>
        !turn.Placement.IsDown(permit.Planner) && PermitTable.IsOfEpoch(permit.Id, turn.Placement.EpochOf(permit.Planner));

    private NodeId PlannerOf(IssuedPermit permit) => turn.Placement.PlannerOf(Buckets.BucketOf(permit.Id.Attempt.Workflow.Place));

    private bool IsRunning(PermitId id) => id.Key.Period == TimeSpan.Zero && !HasEnded(id)
        && store.Find(id.Attempt.Workflow)?.StatusOf(id.Attempt.Task) is { } status
        && (status.Generation, status.Attempt) == (id.Attempt.Generation, id.Attempt.Attempt);

    // The permit of a rate limit outlasts its attempt, so the cells can't show that it has ended.
    private bool HasEnded(PermitId id)
    {
        var attempt = id.Attempt;
        if (id.Key.Period > TimeSpan.Zero) return false;
        if (store.Find(attempt.Workflow) is not { } cells || cells.StatusOf(attempt.Task) is not { } status) return false;
        if (status.Generation != attempt.Generation) return status.Generation > attempt.Generation;
        if (status.State.IsTerminal() || status.Attempt > attempt.Attempt) return true;
        return (status.Attempt == attempt.Attempt && status.State == TaskState.RetryWait)
            || cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt);
    }
}
