using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The planner's side of claims in workflows with <c>consistency: majority</c>, whose attempts must not overlap even during a partition. An
/// attempt is dispatched only after most voters have granted a lease on its token, and most home owners have its claim on disk. Until the
/// vote is won, nothing is written and the task stays ready.
/// </summary>
/// <remarks>
/// The voters are the workflow's home owners at the time of its submission. A claim goes through these steps:
/// <list type="number">
/// <item>When the task leaves the ready queue, <c>LeaseGuard</c> reserves a credit. <c>RequestVotes</c> creates a token
/// (<c>MajorityTokens.Next</c>), and sends it to the voters.</item>
/// <item>Each <see cref="MajorityVoter"/> grants a lease on the token, unless another token holds the lease for that task and
/// generation.</item>
/// <item><c>OnVote</c> counts the replies. If the vote fails or times out, the credit is released and the task returns to step 1 later. If
/// it is won, the task is planned again.</item>
/// <item><c>LeaseGuard</c> takes the result with <c>TakeWon</c>, and the claim is written with the token as its timestamp. If a limit or a
/// circuit breaker now blocks the task, the guard calls <c>Abandon</c> instead, and the task returns to step 1 later.</item>
/// <item><c>DispatchWhenDurable</c> holds the dispatch until most home owners have that write on disk (<c>OnAcked</c>), and then sends it
/// with the lease's expiry time.</item>
/// <item>While the executor sends heartbeats, <c>MajorityLeaseRenewer</c> repeats the vote four times per lease, and sends
/// <c>LeaseExtended</c> after each win. The executor stops the attempt by itself if the lease expires.</item>
/// <item>When the attempt is known to have stopped, <c>RecordEnded</c> remembers its token. The next request lists that token, so the
/// voters don't wait for its lease to expire.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>A voter has at most one live lease for a task and generation, so two attempts can't both have a majority.</item>
/// <item>An executor's lease ends before any voter's does (see <c>MajorityTiming</c>).</item>
/// <item>A dispatched claim is on most home owners, so the next planner with a majority knows of it. Attempt numbers and
/// <c>at_most_once</c> depend on that.</item>
/// <item>A token is reported as ended only if its attempt can't be running.</item>
/// </list>
/// </remarks>
internal sealed class MajorityClaimCoordinator(
    TurnContext turn, CellStore store, ReplicationAcks acks, WorkStealingScheduler credits, ClaimTracker claims)
{
    /// <summary>
    /// The maximum number of pending claims. If a claim is evicted, only its workflow is remembered, and is planned again at the next tick.
    /// </summary>
    public const int ClaimsMax = 20_000;

    private readonly SortedDictionary<(WorkflowId Workflow, int Task), PendingMajorityClaim> _pending = [];

    // The tokens of each task's earlier claims that no executor is running or will run.
    private readonly SortedDictionary<(WorkflowId Workflow, int Task), List<ulong>> _endedTokens = [];
    private readonly SortedDictionary<AttemptId, (ulong Seq, SlotSource Slot, Dispatch Dispatch)> _awaitingDurability = [];
    private readonly SortedSet<WorkflowId> _evictedWorkflows = [];

    /// <summary>Returns the claim for which the task is collecting votes, or null.</summary>
    public PendingMajorityClaim? Find(WorkflowId workflow, int task) => _pending.GetValueOrDefault((workflow, task));

    /// <summary>Returns true while a written claim is waiting to reach the disks of most home owners.</summary>
    public bool IsAwaitingDurability(AttemptId attempt) => _awaitingDurability.ContainsKey(attempt);

    /// <summary>Returns true if the task must wait, because its vote is in progress or its retry isn't due.</summary>
    public bool IsInProgress(WorkflowId workflow, int task) => Find(workflow, task) is { } claim
        && (claim.Phase == MajorityPhase.Voting || (claim.Phase == MajorityPhase.Waiting && turn.Now.Ticks < claim.RetryTicks));

    /// <summary>Discards the task's pending claim, unless it is for this attempt.</summary>
    public void DiscardOtherAttempt(WorkflowId workflow, int task, int generation, int number)
    {
        if (Find(workflow, task) is { } claim && (claim.Generation, claim.Number) != (generation, number)) Remove((workflow, task), claim);
    }

    /// <summary>
    /// Removes and returns the pending claim if its vote is won and its executor is still usable. Otherwise, returns null.
    /// </summary>
    public PendingMajorityClaim? TakeWon(WorkflowId workflow, int task, int generation, int number)
    {
        if (!_pending.TryGetValue((workflow, task), out var claim) || claim.Phase != MajorityPhase.Won) return null;
        if (claim.Generation == generation && claim.Number == number && IsUsable(claim.Slot))
        {
            if (Assertions.Enabled)
                Assertions.Check(claim.Ballot!.IsWon, "a majority task is claimed only after most voters have granted its lease");
            _pending.Remove((workflow, task));
            return claim;
        }

        Fail(claim, TimeSpan.Zero);
        return null;
    }

    /// <summary>Releases the credit and the lease of a vote whose token was never dispatched, and never will be.</summary>
    public void Abandon(SlotSource slot, AttemptId attempt)
    {
        credits.Unreserve(slot);
        RecordEnded(attempt);
    }

    /// <summary>Returns true if enough voters appear to be up.</summary>
    public bool AreVotersReachable(WorkflowCells cells)
    {
        var counted = MajorityBallot.CountedOf(cells.Submission!.Voters, turn.Placement);
        return counted.Length > 0 && counted.Count(voter => !turn.Placement.IsDown(voter)) >= MajorityBallot.NeededOf(counted.Length);
    }

    /// <summary>Schedules another try for an attempt whose vote can't start now.</summary>
    public void RetryLater(WorkflowId workflow, int task, int generation, int number)
    {
        var claim = GetOrAdd((workflow, task), generation, number);
        (claim.Phase, claim.Ballot, claim.RetryTicks) = (MajorityPhase.Waiting, null, turn.Now.After(MajorityTiming.RetryDelayMax));
    }

    /// <summary>Asks the voters for a lease. The caller has reserved a credit for the slot.</summary>
    public void RequestVotes(WorkflowCells cells, int task, int generation, int number, SlotSource slot, NodeId? home)
    {
        var claim = GetOrAdd((cells.Id, task), generation, number);
        var token = MajorityTokens.Next(store.Clock, turn.Now, turn.Self, cells.Submission!.Voters);
        var ballot = new MajorityBallot(new AttemptId(cells.Id, task, generation, number, token), cells.Submission!.Voters, turn.Placement);
        ballot.Begin(token, turn.Placement, turn.Now.Ticks);
        (claim.Phase, claim.Ballot, claim.Slot, claim.Home) = (MajorityPhase.Voting, ballot, slot, home);
        var lease = ballot.CreateRequest(turn.Placement, _endedTokens.GetValueOrDefault((cells.Id, task)) ?? []);
        foreach (var voter in ballot.Counted) turn.Send(voter, new MajorityAsk(token, [lease]));
    }

    /// <summary>Records a vote. Returns the workflow to plan again if this vote wins the round.</summary>
    public WorkflowId? OnVote(NodeId from, ulong round, LeaseVote vote)
    {
        var key = (vote.Attempt.Workflow, vote.Attempt.Task);
        if (!_pending.TryGetValue(key, out var claim) || claim.Phase != MajorityPhase.Voting || claim.Attempt != vote.Attempt) return null;
        var isWon = claim.Ballot!.RecordVote(from, round, vote, turn.Now.Ticks);
        if (isWon) claim.Phase = MajorityPhase.Won;
        else if (claim.Ballot.IsLost) Fail(claim, RetryDelayAfter(claim.Ballot));
        if (!isWon) return null;
        store.Find(vote.Attempt.Workflow)?.Run?.Touch(vote.Attempt.Task);
        return vote.Attempt.Workflow;
    }

    /// <summary>
    /// Sends the dispatch, with the reserved credit, once most home owners have the claim on disk. <c>seq</c> is the number of the claim's
    /// write.
    /// </summary>
    public void DispatchWhenDurable(SlotSource slot, Dispatch dispatch, ulong seq)
    {
        _endedTokens.Remove((dispatch.Attempt.Workflow, dispatch.Attempt.Task));
        _awaitingDurability[dispatch.Attempt] = (seq, slot, dispatch);
        SendIfDurable(dispatch.Attempt);
    }

    /// <summary>Sends the dispatches that have become possible, because an owner has acknowledged more writes of the bucket.</summary>
    public void OnAcked(int bucket)
    {
        if (_awaitingDurability.Count == 0) return;
        foreach (var attempt in _awaitingDurability.Keys.Where(attempt => Buckets.BucketOf(attempt.Workflow.Place) == bucket).ToList())
            SendIfDurable(attempt);
    }

    /// <summary>
    /// Records that an attempt has stopped according to its executor, or never started and never will. Its lease then doesn't block the
    /// next attempt.
    /// </summary>
    public void RecordEnded(AttemptId attempt)
    {
        CancelDispatch(attempt);
        var key = (attempt.Workflow, attempt.Task);
        if (!_endedTokens.TryGetValue(key, out var tokens))
        {
            // Dropping a token is safe. The next attempt merely waits until that lease has expired.
            while (_endedTokens.Count >= ClaimsMax) _endedTokens.Remove(_endedTokens.First().Key);
            _endedTokens[key] = tokens = [];
        }

        if (tokens.Contains(attempt.Token)) return;
        if (tokens.Count == AskedLease.EndedMax) tokens.RemoveAt(0);
        tokens.Add(attempt.Token);
    }

    /// <summary>Discards the state of a task that no longer needs a claim.</summary>
    public void RemoveTask(WorkflowId workflow, int task)
    {
        if (_pending.TryGetValue((workflow, task), out var claim)) Remove((workflow, task), claim);
        _endedTokens.Remove((workflow, task));
    }

    /// <summary>Times out the votes that got no reply, and retries those that are due. Returns the workflows to plan again.</summary>
    public SortedSet<WorkflowId> OnTick(Func<WorkflowId, bool> plans)
    {
        var touched = new SortedSet<WorkflowId>(_evictedWorkflows);
        foreach (var workflow in _evictedWorkflows) store.Find(workflow)?.Run?.TouchAll();
        _evictedWorkflows.Clear();
        foreach (var (key, claim) in _pending.ToList())
        {
            if (!plans(key.Workflow)) Remove(key, claim);
            else if (claim.Phase == MajorityPhase.Waiting && turn.Now.Ticks >= claim.RetryTicks) Retry(key, touched);
            else if (claim.Phase != MajorityPhase.Waiting && turn.Now.Since(claim.Ballot!.RequestedTicks) >= MajorityTiming.VoteTimeout)
                Fail(claim, RetryDelayAfter(claim.Ballot));
        }

        foreach (var attempt in _awaitingDurability.Keys.Where(attempt => claims.Find(attempt) is null).ToList()) CancelDispatch(attempt);
        foreach (var attempt in _awaitingDurability.Keys.ToList()) SendIfDurable(attempt);
        return touched;
    }

    private void Retry((WorkflowId Workflow, int Task) key, SortedSet<WorkflowId> touched)
    {
        store.Find(key.Workflow)?.Run?.Touch(key.Task);
        touched.Add(key.Workflow);
    }

    // A rejection says how long its reason lasts, so the retry happens when the first reason expires.
    private static TimeSpan RetryDelayAfter(MajorityBallot ballot)
    {
        var waits = ballot.Rejected.Values.Where(static rejection => rejection.Vote.RemainingMs > 0)
            .Select(static rejection => TimeSpan.FromMilliseconds(rejection.Vote.RemainingMs)).ToList();
        var wait = waits.Count == 0 ? MajorityTiming.RetryDelayMax : waits.Min();
        return wait < MajorityTiming.RetryDelayMax ? wait : MajorityTiming.RetryDelayMax;
    }

    private void SendIfDurable(AttemptId attempt)
    {
        var (seq, slot, dispatch) = _awaitingDurability[attempt];
        if (!IsOnMajority(attempt.Workflow, seq)) return;
        if (claims.Find(attempt) is not { } claim || turn.Now.WallMs >= dispatch.LeaseUntilUnixMs)
        {
            CancelDispatch(attempt);
            return;
        }

        _awaitingDurability.Remove(attempt);
        // If the credit was lost meanwhile, the executor may have no free slot, and then hands the attempt back.
        claim.Send(turn, dispatch with { CreditsUsed = credits.UseReserved(slot) });
    }

    private void CancelDispatch(AttemptId attempt)
    {
        if (_awaitingDurability.Remove(attempt, out var waiting)) credits.Unreserve(waiting.Slot);
    }

    private bool IsUsable(SlotSource slot) =>
        turn.Placement.TakesTasks(slot.Executor) && turn.Placement.EpochOf(slot.Executor) == slot.Epoch;

    // Returns true if most home owners have this node's writes to the workflow on disk, up to the write with the number `seq`.
    private bool IsOnMajority(WorkflowId workflow, ulong seq)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        var writes = new WriteRange(store.Find(workflow)?.FirstWriteOf(store.Writer) ?? 0, seq);
        var homes = turn.Placement.Map.HomeOwners(bucket);
        var copies = 0;
        foreach (var home in homes) copies += home == turn.Self || acks.IsOnDisk(home, bucket, writes) ? 1 : 0;
        return copies >= MajorityBallot.NeededOf(homes.Length);
    }

    private PendingMajorityClaim GetOrAdd((WorkflowId Workflow, int Task) key, int generation, int number)
    {
        if (_pending.TryGetValue(key, out var claim) && claim.Generation == generation && claim.Number == number) return claim;
        if (claim is null && _pending.Count >= ClaimsMax)
        {
            var (last, dropped) = _pending.Last();
            _evictedWorkflows.Add(last.Workflow);
            Remove(last, dropped);
        }

        return _pending[key] = new PendingMajorityClaim(generation, number, turn.Now.WallMs);
    }

    private void Fail(PendingMajorityClaim claim, TimeSpan wait)
    {
        Abandon(claim.Slot, claim.Attempt);
        (claim.Phase, claim.RetryTicks) = (MajorityPhase.Waiting, turn.Now.After(wait));
    }

    private void Remove((WorkflowId Workflow, int Task) key, PendingMajorityClaim claim)
    {
        if (claim.Phase != MajorityPhase.Waiting) Fail(claim, TimeSpan.Zero);
        _pending.Remove(key);
    }
}
