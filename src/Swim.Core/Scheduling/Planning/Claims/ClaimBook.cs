using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Credits;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// The claims that this node's planner looks after: who shows signs of life, what has to be sent again, what is lost. All of it can be
/// made anew from the cells.
/// </summary>
internal sealed class ClaimBook(ReplicaCall call, CellStore store, RunWriter writes, Offers pools, Deadlines retries, FirmClaims firm)
{
    private readonly Dictionary<AttemptId, ClaimWatch> _claims = [];
    private readonly Dictionary<(WorkflowId Workflow, int Task), AttemptId> _claimOf = [];

    /// <summary>Those with large arguments or results.</summary>
    public LargeClaims Large { get; } = new(store, retries);

    /// <summary>Those in the trees of workflow methods.</summary>
    public FirmClaims Firm => firm;

    /// <summary>The workflows of which it watches a claim.</summary>
    public IEnumerable<WorkflowId> Workflows => _claims.Keys.Select(static attempt => attempt.Workflow);

    /// <summary>The claims that hold a lease of most home owners, ascending.</summary>
    public IEnumerable<(AttemptId Attempt, ClaimWatch Claim)> Leased =>
        _claims.Where(static entry => entry.Value.Ballot is not null).OrderBy(static entry => entry.Key)
            .Select(static entry => (entry.Key, entry.Value));

    /// <summary>The claim, if it is watched.</summary>
    public ClaimWatch? Find(AttemptId attempt) => _claims.GetValueOrDefault(attempt);

    /// <summary>Returns the status of a task while it is the claim of that attempt, or null.</summary>
    public static TaskStatus? StatusOf(WorkflowCells cells, AttemptId attempt) =>
        cells.StatusOf(attempt.Task) is { State: TaskState.Claimed or TaskState.Running } status
        && ClaimedAttempt.Of(cells.Id, attempt.Task, status) == attempt
            ? status
            : null;

    /// <summary>What is known of the claim; from now on it is watched.</summary>
    public ClaimWatch Watch(AttemptId attempt, TaskStatus status)
    {
        var task = store.Find(attempt.Workflow)?.Definition?.Tasks[attempt.Task];
        var (executor, epoch) = (status.Detail.Executor, status.Detail.ExecutorEpoch);
        if (_claims.TryGetValue(attempt, out var claim))
        {
            if (task is { Need.IsForWorker: true }) claim.Follow(executor, epoch);
            return claim;
        }

        Forget(attempt.Workflow, attempt.Task);
        claim = new ClaimWatch(executor, epoch)
        {
            MayRunAgain = task?.AtMostOnce != true,
            MayMove = task is { Need.IsForWorker: true } && !pools.Directory.IsInProcess(executor, epoch, task.Need),
            HeardTicks = call.Now.Ticks,
            SentTicks = call.Now.Ticks,
        };
        if (store.Find(attempt.Workflow)?.Submission is { Voters.Count: > 0 } submission) claim.Ballot = new MajorityBallot(attempt, submission.Voters, call.Placement);
        _claimOf[(attempt.Workflow, attempt.Task)] = attempt;
        return _claims[attempt] = claim;
    }

    /// <summary>
    /// True when nobody will hear of the attempt again: its executor has started anew, was stopped or left for good, or answers no more. That it is held for dead is enough
    /// only where the task may run again: one that stands still is dead to the others too, and ends what it began.
    /// </summary>
    public bool IsLost(ClaimWatch claim)
    {
        if (IsAwaitedElsewhere(claim)) return false;
        var isOver = call.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch || call.Placement.HasLeft(claim.Executor) || call.Placement.WasStopped(claim.Executor, claim.ExecutorEpoch);
        isOver |= IsOfFormerCluster(claim);
        return isOver || (claim.MayRunAgain && call.Placement.IsDown(claim.Executor)) || claim.Unanswered * call.Settings.DispatchResend >= PatienceWith(claim);
    }

    /// <summary>True where the executor is a stranger that is written as removed: a member of the cluster before a restore.</summary>
    public bool IsOfFormerCluster(ClaimWatch claim) =>
        call.Placement.Find(claim.Executor) is null && store.System.Removals.Find(claim.Executor)?.Epoch >= claim.ExecutorEpoch;

    // Whatever became of its node, a worker has its lease to show up at another.
    private bool IsAwaitedElsewhere(ClaimWatch claim) =>
        claim.MayMove && claim.Unanswered * call.Settings.DispatchResend < WorkerTiming.Lease;

    // Without a new lease it has stopped by itself.
    private TimeSpan PatienceWith(ClaimWatch claim) => claim is { Ballot: not null, MayRunAgain: true } ? call.Settings.Lease : call.Settings.AnswerPatience;

    /// <summary>The executor has no slot: the same attempt is granted anew. What was seen running was not handed back by the life that ran it.</summary>
    public void OnHandedBack(AttemptId attempt)
    {
        if (!_claims.TryGetValue(attempt, out var claim) || store.Find(attempt.Workflow)?.StatusOf(attempt.Task) is { State: TaskState.Running }) return;
        claim.HandedBack = true;
        Touch(attempt);
    }

    /// <summary>A heartbeat: those attempts live.</summary>
    public void OnRunning(NodeId executor, AttemptsRunning running)
    {
        foreach (var attempt in running.Attempts)
        {
            if (!_claims.TryGetValue(attempt, out var claim) || claim.Executor != executor)
            {
                // Cancelled while its executor was taken for dead.
                if (store.Find(attempt.Workflow)?.StatusOf(attempt.Task) is { State: TaskState.Cancelled }) call.Send(executor, new StopAttempt(attempt));
                continue;
            }

            OnHeard(attempt, claim);
        }
    }

    /// <summary>The claim's executor says that it runs.</summary>
    public void OnHeard(AttemptId attempt, ClaimWatch claim)
    {
        (claim.HeardTicks, claim.Unanswered) = (call.Now.Ticks, 0);
        MarkRunning(attempt);
    }

    /// <summary>Looks after the claims: asks for what shows no sign, ends what is lost. Gives the workflows to plan anew.</summary>
    public SortedSet<WorkflowId> Tend()
    {
        var touched = new SortedSet<WorkflowId>();
        foreach (var (attempt, claim) in _claims.ToList())
        {
            if (IsDeleted(attempt.Workflow)) Abandon(attempt, claim);
            else if (store.Find(attempt.Workflow)?.MethodRoot is { } root && !call.Plans(root)) Drop(attempt);
            else if (claim.HandedBack || IsLost(claim))
            {
                Touch(attempt);
                touched.Add(attempt.Workflow);
            }
            else if (call.Now.Since(claim.LastSignTicks) >= call.Settings.DispatchResend) Ask(attempt, claim);
        }

        return touched;
    }

    /// <summary>Asks the executor to stop an attempt, unless the executor has restarted since it was given the attempt.</summary>
    public void SendStop(AttemptId attempt, ClaimWatch claim)
    {
        // A worker may still be running the attempt, which stays open until that worker reconnects or its lease expires. An executor
        // below level 5 doesn't get the epoch, and would answer that the attempt never began.
        if (call.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch) return;
        call.Send(claim.Executor, new StopAttempt(attempt) { ExecutorEpoch = claim.ExecutorEpoch });
    }

    /// <summary>Forgets the claims of buckets that are not this node's any more.</summary>
    public void OnPlacement()
    {
        foreach (var attempt in _claims.Keys.Where(attempt => !call.Placement.Holds(Buckets.BucketOf(attempt.Workflow.Place))).ToList()) Drop(attempt);
    }

    /// <summary>The task has no claim to watch any more.</summary>
    public void Forget(WorkflowId workflow, int task)
    {
        if (_claimOf.Remove((workflow, task), out var attempt) && _claims.Remove(attempt, out var claim)) Large.Remove(claim);
    }

    /// <summary>The attempt has ended.</summary>
    public void Drop(AttemptId attempt)
    {
        if (!_claims.Remove(attempt, out var claim)) return;
        _claimOf.Remove((attempt.Workflow, attempt.Task));
        Large.Remove(claim);
    }

    private void Touch(AttemptId attempt) => store.Find(attempt.Workflow)?.Run?.Touch(attempt.Task);

    // By hand, on the side of a partition where it had ended.
    private bool IsDeleted(WorkflowId workflow) => store.Find(Buckets.BucketOf(workflow.Place))?.Forgotten.Find(workflow) is not null;

    private void Abandon(AttemptId attempt, ClaimWatch claim)
    {
        call.Send(claim.Executor, new StopAttempt(attempt));
        Drop(attempt);
    }

    private void MarkRunning(AttemptId attempt)
    {
        var status = store.Find(attempt.Workflow)?.StatusOf(attempt.Task);
        if (status is not { State: TaskState.Claimed } || ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status) != attempt) return;
        var claim = _claims[attempt];
        var stamp = writes.Tick();
        var running = status with { State = TaskState.Running, Timestamp = stamp, Node = call.Self, Detail = status.Detail with { Token = attempt.Token } };
        writes.WriteStatus(attempt.Workflow, attempt.Task, stamp, running);
        claim.HeardTicks = call.Now.Ticks;
    }

    // The dispatch, sent again, is the question: the executor shows that it runs, tells its end, or begins what it never heard of.
    private void Ask(AttemptId attempt, ClaimWatch claim)
    {
        claim.SentTicks = call.Now.Ticks;
        claim.Unanswered++;
        if (call.Placement.IsDown(claim.Executor)) return;
        if (claim.StopSent) SendStop(attempt, claim);
        else if (claim.Dispatch is null && store.Find(attempt.Workflow) is { Definition.Tasks: var tasks } cells
            && FirmClaims.MustBeFirm(cells, tasks[attempt.Task])) AskWhenFirm(cells, attempt, claim);
        else if ((claim.Dispatch ??= Rebuild(attempt, claim)) is { } dispatch) call.Send(claim.Executor, dispatch);
    }

    // Until then the executor is not asked, so its silence does not count.
    private void AskWhenFirm(WorkflowCells cells, AttemptId attempt, ClaimWatch claim)
    {
        if (!firm.MaySend(cells, claim) || Rebuild(attempt, claim) is not { } dispatch) return;
        claim.Unanswered--;
        if (!claim.AwaitsQuorum) firm.Dispatch(cells, claim, dispatch, slot: null);
    }

    // After a takeover the dispatch is made again from the cells, with what the claim gave: the executor knows the attempt and ignores a second one.
    private Dispatch? Rebuild(AttemptId attempt, ClaimWatch claim)
    {
        if (store.Find(attempt.Workflow) is not { Definition: not null } cells) return null;
        // Nobody but who won the votes knows whether most owners have the claim on their disks: it begins from there or not at all.
        if (claim.Ballot is not null) return null;
        if (cells.Definition.Tasks[attempt.Task].IsReplayed) return null;
        return CallArguments.Given(cells, attempt, claim.Executor) is { Failure: null } arguments
            ? Dispatches.Of(call, cells, attempt, new SlotSource(claim.Executor, claim.ExecutorEpoch), arguments)
            : null;
    }
}
