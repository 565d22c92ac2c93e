using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Monitors the claimed attempts of the workflows that this node plans. It records heartbeats, resends dispatches and stop requests that go
/// unanswered, and determines when an attempt is lost. It is only in memory, and a new planner rebuilds it from the cells.
/// </summary>
internal sealed class ClaimTracker(
    TurnContext turn, CellStore store, RunWriter writes, SlotOfferTable offers, DeadlineQueue timers, TermGuard termGuard)
{
    // How many probe intervals the news of a node's start may take.
    private const int GossipProbesMax = 2;

    private readonly Dictionary<AttemptId, TrackedClaim> _claims = [];
    private readonly Dictionary<(WorkflowId Workflow, int Task), AttemptId> _attemptByTask = [];

    /// <summary>Limits the memory of the claims that have large arguments or results.</summary>
    public LargePayloadLimiter Large { get; } = new(store, timers);

    /// <summary>The workflows that have a tracked claim.</summary>
    public IEnumerable<WorkflowId> Workflows => _claims.Keys.Select(static attempt => attempt.Workflow);

    public IEnumerable<AttemptId> Attempts => _claims.Keys;

    /// <summary>The claims that run under a majority lease, ordered by attempt ID.</summary>
    public IEnumerable<(AttemptId Attempt, TrackedClaim Claim)> Leased =>
        _claims.Where(static entry => entry.Value.Ballot is not null).OrderBy(static entry => entry.Key)
            .Select(static entry => (entry.Key, entry.Value));

    /// <summary>Returns the tracked claim of an attempt, or null.</summary>
    public TrackedClaim? Find(AttemptId attempt) => _claims.GetValueOrDefault(attempt);

    /// <summary>Returns the task's status if it is still the claim of the given attempt, or null otherwise.</summary>
    public static TaskStatus? StatusOf(WorkflowCells cells, AttemptId attempt) =>
        cells.StatusOf(attempt.Task) is { State: TaskState.Claimed or TaskState.Running } status
        && ClaimedAttempt.Of(cells.Id, attempt.Task, status) == attempt
            ? status
            : null;

    /// <summary>
    /// Returns the tracked claim of an attempt. If there is none, starts to track it in place of the task's previous claim.
    /// </summary>
    public TrackedClaim Track(AttemptId attempt, TaskStatus status)
    {
        var task = store.Find(attempt.Workflow)?.Definition?.Tasks[attempt.Task];
        var (executor, epoch) = (status.Detail.Executor, status.Detail.ExecutorEpoch);
        if (_claims.TryGetValue(attempt, out var claim))
        {
            if (task is { Need.IsForWorker: true }) claim.MoveTo(executor, epoch);

            // `OnHandedBack` applies the same rule if the status arrives first. A new claim with this number would lose to the status.
            if (status.State == TaskState.Running) claim.HandedBack = false;
            return claim;
        }

        UntrackTask(attempt.Workflow, attempt.Task);
        claim = new TrackedClaim(executor, epoch)
        {
            MayRunAgain = task?.AtMostOnce != true,
            MayMove = task is { Need.IsForWorker: true } && !offers.Directory.IsInProcess(executor, epoch, task.Need),
            LastHeartbeatTicks = turn.Now.Ticks,
            SentTicks = turn.Now.Ticks,
        };
        if (store.Find(attempt.Workflow)?.Submission is { Voters.Count: > 0 } submission)
            claim.Ballot = new MajorityBallot(attempt, submission.Voters, turn.Placement);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _claims.Count == _attemptByTask.Count && !_attemptByTask.ContainsKey((attempt.Workflow, attempt.Task)),
                "a task has at most one tracked claim");
        }

        _attemptByTask[(attempt.Workflow, attempt.Task)] = attempt;
        return _claims[attempt] = claim;
    }

    /// <summary>
    /// Returns true if no outcome can be expected for the attempt, because its executor has restarted, shut down, left the cluster or
    /// stopped responding. Being declared dead is enough only if the task may run again. A stalled node also appears dead, but later
    /// finishes the attempts that it started.
    /// </summary>
    public bool IsLost(TrackedClaim claim)
    {
        if (MayReconnectElsewhere(claim) || IsAheadOfMemberList(claim)) return false;

        // A probe is a repeated dispatch or stop request. The unanswered probes measure how long the executor has been silent.
        return IsExecutorGone(claim) || (claim.MayRunAgain && turn.Placement.IsDown(claim.Executor))
            || claim.UnansweredProbes * turn.Settings.DispatchResend >= TimeoutOf(claim);
    }

    /// <summary>Returns true if the process that was given the attempt has certainly ended.</summary>
    public bool IsExecutorGone(TrackedClaim claim) => turn.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch
        || turn.Placement.HasLeft(claim.Executor) || turn.Placement.WasStopped(claim.Executor, claim.ExecutorEpoch)
        || IsFromBeforeRestore(claim);

    /// <summary>
    /// Returns true if the executor is an unknown node that is recorded as removed, which means that it was a member before a restore.
    /// </summary>
    public bool IsFromBeforeRestore(TrackedClaim claim) =>
        turn.Placement.Find(claim.Executor) is null && store.System.Removals.Find(claim.Executor)?.Epoch >= claim.ExecutorEpoch;

    // Another planner's claim can arrive before the news that its executor has joined or restarted. What the member list says is then about
    // an earlier process.
    private bool IsAheadOfMemberList(TrackedClaim claim) => claim.UnansweredProbes < GossipProbesMax
        && claim.ExecutorEpoch > turn.Placement.EpochOf(claim.Executor) && !IsFromBeforeRestore(claim);

    // Whatever has happened to its node, a worker has until the end of its lease to reconnect to another node.
    private bool MayReconnectElsewhere(TrackedClaim claim) =>
        claim.MayMove && claim.UnansweredProbes * turn.Settings.DispatchResend < WorkerTiming.Lease;

    // An attempt under a majority lease stops by itself when the lease isn't renewed, so the planner needn't wait longer than that.
    private TimeSpan TimeoutOf(TrackedClaim claim) =>
        claim is { Ballot: not null, MayRunAgain: true } ? turn.Settings.Lease : turn.Settings.AnswerTimeout;

    /// <summary>
    /// Marks an attempt that its executor didn't start, so that it gets another slot. The message is ignored if the attempt has been seen
    /// running, because it then didn't come from the process that ran it.
    /// </summary>
    public void OnHandedBack(AttemptId attempt)
    {
        if (!_claims.TryGetValue(attempt, out var claim)
            || store.Find(attempt.Workflow)?.StatusOf(attempt.Task) is { State: TaskState.Running })
            return;
        claim.HandedBack = true;
        Touch(attempt);
    }

    /// <summary>Handles an executor's heartbeat, which lists its running attempts.</summary>
    public void OnRunning(NodeId executor, AttemptsRunning running)
    {
        foreach (var attempt in running.Attempts)
        {
            if (!_claims.TryGetValue(attempt, out var claim) || claim.Executor != executor)
            {
                // The task may have been cancelled while its executor was considered dead.
                if (store.Find(attempt.Workflow)?.StatusOf(attempt.Task) is { State: TaskState.Cancelled })
                    turn.Send(executor, new StopAttempt(attempt));
                continue;
            }

            OnHeartbeat(attempt, claim);
        }
    }

    /// <summary>Records that the claim's executor has reported the attempt as running.</summary>
    public void OnHeartbeat(AttemptId attempt, TrackedClaim claim)
    {
        (claim.LastHeartbeatTicks, claim.UnansweredProbes) = (turn.Now.Ticks, 0);
        MarkRunning(attempt);
    }

    /// <summary>
    /// Probes the claims that have been silent, and finds those that are lost or handed back without being started. Drops the claims of
    /// deleted workflows, and of workflow methods that another node now plans. Returns the workflows to plan again.
    /// </summary>
    public SortedSet<WorkflowId> OnTick()
    {
        var touched = new SortedSet<WorkflowId>();
        foreach (var (attempt, claim) in _claims.ToList())
        {
            if (IsDeleted(attempt.Workflow)) Abandon(attempt, claim);
            else if (store.Find(attempt.Workflow)?.MethodRoot is { } root && !turn.Plans(root)) Untrack(attempt);
            else if (claim.HandedBack || IsLost(claim))
            {
                Touch(attempt);
                touched.Add(attempt.Workflow);
            }
            else if (turn.Now.Since(claim.LastContactTicks) >= turn.Settings.DispatchResend) Probe(attempt, claim);
        }

        return touched;
    }

    /// <summary>Asks the executor to stop an attempt, unless the executor has restarted since it was given the attempt.</summary>
    public void SendStop(AttemptId attempt, TrackedClaim claim)
    {
        // After its node has restarted, a worker may still be running the attempt, which stays open until that worker reconnects or its
        // lease expires.
        if (turn.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch) return;
        turn.Send(claim.Executor, new StopAttempt(attempt) { ExecutorEpoch = claim.ExecutorEpoch });
    }

    /// <summary>Stops tracking the claims in buckets that this node no longer stores.</summary>
    public void OnPlacementChanged()
    {
        foreach (var attempt in _claims.Keys.Where(attempt => !turn.Placement.Holds(Buckets.BucketOf(attempt.Workflow.Place))).ToList())
            Untrack(attempt);
    }

    /// <summary>Stops tracking the task's claim, whichever attempt it belongs to.</summary>
    public void UntrackTask(WorkflowId workflow, int task)
    {
        if (_attemptByTask.Remove((workflow, task), out var attempt) && _claims.Remove(attempt, out var claim)) Large.Remove(claim);
    }

    /// <summary>Stops tracking the claim of one attempt.</summary>
    public void Untrack(AttemptId attempt)
    {
        if (!_claims.Remove(attempt, out var claim)) return;
        _attemptByTask.Remove((attempt.Workflow, attempt.Task));
        Large.Remove(claim);
    }

    private void Touch(AttemptId attempt) => store.Find(attempt.Workflow)?.Run?.Touch(attempt.Task);

    // A workflow with a running attempt can be deleted manually, on the side of a partition where it had finished.
    private bool IsDeleted(WorkflowId workflow) => store.Find(Buckets.BucketOf(workflow.Place))?.Tombstones.Find(workflow) is not null;

    private void Abandon(AttemptId attempt, TrackedClaim claim)
    {
        turn.Send(claim.Executor, new StopAttempt(attempt));
        Untrack(attempt);
    }

    private void MarkRunning(AttemptId attempt)
    {
        var status = store.Find(attempt.Workflow)?.StatusOf(attempt.Task);
        if (status is not { State: TaskState.Claimed } || ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status) != attempt) return;
        var claim = _claims[attempt];
        var timestamp = writes.NextTimestamp();
        var running =
            status with
            {
                State = TaskState.Running,
                Timestamp = timestamp,
                Node = turn.Self,
                Detail = status.Detail with { Token = attempt.Token },
            };
        writes.WriteStatus(attempt.Workflow, attempt.Task, timestamp, running);
        claim.LastHeartbeatTicks = turn.Now.Ticks;
    }

    // The probe is the dispatch itself. The executor replies that the attempt is running, reports its outcome, or starts it if the first
    // dispatch was lost.
    private void Probe(AttemptId attempt, TrackedClaim claim)
    {
        claim.SentTicks = turn.Now.Ticks;
        claim.UnansweredProbes++;
        if (turn.Placement.IsDown(claim.Executor)) return;
        if (claim.StopSent) SendStop(attempt, claim);
        else if (claim.Dispatch is null && store.Find(attempt.Workflow) is { Definition.Tasks: var tasks } cells
            && ClaimGuard.For(cells, tasks[attempt.Task]) == GuardKind.Term) ProbeWhenCommitted(cells, attempt, claim);
        else if ((claim.Dispatch ?? RebuildDispatch(attempt, claim)) is { } dispatch) claim.Send(turn, dispatch);
    }

    // The executor isn't probed until a quorum has the claim, so its silence until then doesn't count.
    private void ProbeWhenCommitted(WorkflowCells cells, AttemptId attempt, TrackedClaim claim)
    {
        if (!termGuard.MaySend(cells, claim) || RebuildDispatch(attempt, claim) is not { } dispatch) return;
        claim.UnansweredProbes--;
        if (!claim.AwaitsQuorum) termGuard.Redispatch(cells, claim, dispatch);
    }

    // When this node takes over from another planner, it has no dispatch, so it rebuilds one from the cells with the claim's recorded
    // inputs. An executor that already has the attempt ignores the duplicate.
    private Dispatch? RebuildDispatch(AttemptId attempt, TrackedClaim claim)
    {
        if (store.Find(attempt.Workflow) is not { Definition: not null } cells) return null;
        // Only the planner that won the vote knows whether most owners have the claim on disk, so no other planner may dispatch it.
        if (claim.Ballot is not null) return null;
        if (cells.Definition.Tasks[attempt.Task].IsReplayed) return null;

        // An executor that adopted the attempt from a worker may have forgotten it. A dispatch for no epoch only asks about the attempt.
        var hasRunOnce = !claim.MayRunAgain && cells.MethodRoot is null && StatusOf(cells, attempt) is { State: TaskState.Running };
        return CallArguments.OfClaim(cells, attempt, claim.Executor) is { Failure: null } arguments
            ? DispatchBuilder.Build(
                turn, writes, cells, attempt, new SlotSource(claim.Executor, hasRunOnce ? 0 : claim.ExecutorEpoch), arguments)
            : null;
    }
}
