using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Majority;

/// <summary>
/// The planner's side of claims in workflows with <c>consistency: majority</c>, whose attempts must not overlap even during a partition. An
/// attempt is dispatched only after most voters have granted a lease on its token, and most home owners have its claim on disk. Until the
/// vote is won, nothing is written and the task stays ready.
/// </summary>
/// <remarks>
/// The voters are the workflow's home owners at the time of its submission. A claim goes through these steps:
/// <list type="number">
/// <item><c>ClaimGranter</c> takes the task from the ready queue and reserves a credit. <c>RequestVotes</c> creates a token
/// (<c>MajorityTokens.Next</c>), and sends it to the voters.</item>
/// <item>Each <see cref="MajorityVoter"/> grants a lease on the token, unless another token holds the lease for that task and
/// generation.</item>
/// <item><c>OnVote</c> counts the replies. If the vote fails or times out, the credit is released and the task returns to step 1 later. If
/// it is won, the task is planned again.</item>
/// <item><c>ClaimGranter</c> takes the result with <c>TakeWon</c>, and writes the claim with the token as its timestamp.</item>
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
internal sealed class MajorityClaims(ReplicaCall call, CellStore store, ReplicationAcks acks, CreditBook credits, ClaimBook claims)
{
    /// <summary>
    /// The maximum number of pending claims. If a claim is evicted, only its workflow is remembered, and is planned again at the next tick.
    /// </summary>
    public const int ClaimsMax = 20_000;

    private readonly SortedDictionary<(WorkflowId Workflow, int Task), MajorityClaim> _claims = [];

    // The tokens of each task's earlier claims that no executor is running or will run.
    private readonly SortedDictionary<(WorkflowId Workflow, int Task), List<ulong>> _ended = [];
    private readonly SortedDictionary<AttemptId, (ulong Seq, SlotSource Slot, Dispatch Dispatch)> _undurable = [];
    private readonly SortedSet<WorkflowId> _crowded = [];

    /// <summary>Returns the claim for which the task is collecting votes, or null.</summary>
    public MajorityClaim? Find(WorkflowId workflow, int task) => _claims.GetValueOrDefault((workflow, task));

    /// <summary>Returns true while a written claim is waiting to reach the disks of most home owners.</summary>
    public bool IsUndurable(AttemptId attempt) => _undurable.ContainsKey(attempt);

    /// <summary>
    /// Returns true if the attempt must wait, because its vote is in progress or its retry isn't due. Discards a pending claim for another
    /// attempt.
    /// </summary>
    public bool IsUnderWay(WorkflowId workflow, int task, int generation, int number)
    {
        if (!_claims.TryGetValue((workflow, task), out var claim)) return false;
        if (claim.Generation == generation && claim.Number == number)
            return claim.Phase == MajorityPhase.Asking || (claim.Phase == MajorityPhase.Waiting && call.Now.Ticks < claim.RetryTicks);
        Remove((workflow, task), claim);
        return false;
    }

    /// <summary>
    /// Removes and returns the pending claim if its vote is won and its executor is still usable. Otherwise, returns null.
    /// </summary>
    public MajorityClaim? TakeWon(WorkflowId workflow, int task, int generation, int number)
    {
        if (!_claims.TryGetValue((workflow, task), out var claim) || claim.Phase != MajorityPhase.Won) return null;
        if (claim.Generation == generation && claim.Number == number && IsUsable(claim.Slot))
        {
            if (Assertions.Enabled)
                Assertions.Check(claim.Ballot!.IsWon, "a majority task is claimed only after most voters have granted its lease");
            _claims.Remove((workflow, task));
            return claim;
        }

        Fail((workflow, task), claim, TimeSpan.Zero);
        return null;
    }

    /// <summary>Returns true if enough voters appear to be up. Otherwise, schedules a retry of the claim.</summary>
    public bool CanBeWon(WorkflowCells cells, int task, int generation, int number)
    {
        var counted = MajorityBallot.CountedOf(cells.Submission!.Voters, call.Placement);
        if (counted.Length > 0 && counted.Count(voter => !call.Placement.IsDown(voter)) >= MajorityBallot.NeededOf(counted.Length)) return true;
        var claim = Open((cells.Id, task), generation, number);
        (claim.Phase, claim.Ballot, claim.RetryTicks) = (MajorityPhase.Waiting, null, call.Now.After(MajorityTiming.RetryMax));
        return false;
    }

    /// <summary>Asks the voters for a lease. The caller has reserved a credit for the slot.</summary>
    public void Ask(WorkflowCells cells, int task, int generation, int number, SlotSource slot, NodeId? home)
    {
        var claim = Open((cells.Id, task), generation, number);
        var token = MajorityTokens.Next(store.Clock, call.Now, call.Self, cells.Submission!.Voters);
        var ballot = new MajorityBallot(new AttemptId(cells.Id, task, generation, number, token), cells.Submission!.Voters, call.Placement);
        ballot.Begin(token, call.Placement, call.Now.Ticks);
        (claim.Phase, claim.Ballot, claim.Slot, claim.Home) = (MajorityPhase.Asking, ballot, slot, home);
        var lease = ballot.Ask(call.Placement, _ended.GetValueOrDefault((cells.Id, task)) ?? []);
        foreach (var voter in ballot.Counted) call.Send(voter, new MajorityAsk(token, [lease]));
    }

    /// <summary>Records a vote. Returns the workflow to plan again if this vote wins the round.</summary>
    public WorkflowId? OnVote(NodeId from, ulong round, LeaseVote vote)
    {
        var key = (vote.Attempt.Workflow, vote.Attempt.Task);
        if (!_claims.TryGetValue(key, out var claim) || claim.Phase != MajorityPhase.Asking || claim.Attempt != vote.Attempt) return null;
        var isWon = claim.Ballot!.Take(from, round, vote, call.Now.Ticks);
        if (isWon) claim.Phase = MajorityPhase.Won;
        else if (claim.Ballot.IsHopeless) Fail(key, claim, WaitAfter(claim.Ballot));
        if (!isWon) return null;
        store.Find(vote.Attempt.Workflow)?.Run?.Touch(vote.Attempt.Task);
        return vote.Attempt.Workflow;
    }

    /// <summary>
    /// Sends the dispatch, with the reserved credit, once most home owners have the claim on disk. <c>seq</c> is the number of the claim's
    /// write.
    /// </summary>
    public void Dispatch(SlotSource slot, Dispatch dispatch, ulong seq)
    {
        _ended.Remove((dispatch.Attempt.Workflow, dispatch.Attempt.Task));
        _undurable[dispatch.Attempt] = (seq, slot, dispatch);
        SendDurable(dispatch.Attempt);
    }

    /// <summary>Sends the dispatches that have become possible, because an owner has acknowledged more writes of the bucket.</summary>
    public void OnAcked(int bucket)
    {
        if (_undurable.Count == 0) return;
        foreach (var attempt in _undurable.Keys.Where(attempt => Buckets.BucketOf(attempt.Workflow.Place) == bucket).ToList()) SendDurable(attempt);
    }

    /// <summary>
    /// Records that an attempt has stopped according to its executor, or never started and never will. Its lease then doesn't block the
    /// next attempt.
    /// </summary>
    public void NoteEnded(AttemptId attempt)
    {
        Drop(attempt);
        var key = (attempt.Workflow, attempt.Task);
        if (!_ended.TryGetValue(key, out var tokens))
        {
            // Dropping a token is safe. The next attempt merely waits until that lease has expired.
            while (_ended.Count >= ClaimsMax) _ended.Remove(_ended.First().Key);
            _ended[key] = tokens = [];
        }

        if (tokens.Contains(attempt.Token)) return;
        if (tokens.Count == AskedLease.EndedMax) tokens.RemoveAt(0);
        tokens.Add(attempt.Token);
    }

    /// <summary>Discards the state of a task that no longer needs a claim.</summary>
    public void Forget(WorkflowId workflow, int task)
    {
        if (_claims.TryGetValue((workflow, task), out var claim)) Remove((workflow, task), claim);
        _ended.Remove((workflow, task));
    }

    /// <summary>Times out the votes that got no reply, and retries those that are due. Returns the workflows to plan again.</summary>
    public SortedSet<WorkflowId> Tend(Func<WorkflowId, bool> plans)
    {
        var touched = new SortedSet<WorkflowId>(_crowded);
        foreach (var workflow in _crowded) store.Find(workflow)?.Run?.TouchAll();
        _crowded.Clear();
        foreach (var (key, claim) in _claims.ToList())
        {
            if (!plans(key.Workflow)) Remove(key, claim);
            else if (claim.Phase == MajorityPhase.Waiting && call.Now.Ticks >= claim.RetryTicks) Retry(key, touched);
            else if (claim.Phase != MajorityPhase.Waiting && call.Now.Since(claim.Ballot!.AskedTicks) >= MajorityTiming.AskTimeout) Fail(key, claim, WaitAfter(claim.Ballot));
        }

        foreach (var attempt in _undurable.Keys.Where(attempt => claims.Find(attempt) is null).ToList()) Drop(attempt);
        foreach (var attempt in _undurable.Keys.ToList()) SendDurable(attempt);
        return touched;
    }

    private void Retry((WorkflowId Workflow, int Task) key, SortedSet<WorkflowId> touched)
    {
        store.Find(key.Workflow)?.Run?.Touch(key.Task);
        touched.Add(key.Workflow);
    }

    // A rejection says how long its reason lasts, so the retry happens when the first reason expires.
    private static TimeSpan WaitAfter(MajorityBallot ballot)
    {
        var waits = ballot.Refused.Values.Where(static refusal => refusal.Vote.RemainingMs > 0).Select(static refusal => TimeSpan.FromMilliseconds(refusal.Vote.RemainingMs)).ToList();
        var wait = waits.Count == 0 ? MajorityTiming.RetryMax : waits.Min();
        return wait < MajorityTiming.RetryMax ? wait : MajorityTiming.RetryMax;
    }

    private void SendDurable(AttemptId attempt)
    {
        var (seq, slot, dispatch) = _undurable[attempt];
        if (!IsOnMost(attempt.Workflow, seq)) return;
        if (claims.Find(attempt) is not { } claim || call.Now.WallMs >= dispatch.LeaseUntilUnixMs)
        {
            Drop(attempt);
            return;
        }

        _undurable.Remove(attempt);
        // If the credit was lost meanwhile, the executor may have no free slot, and then hands the attempt back.
        claim.Dispatch = dispatch with { CreditsUsed = credits.UseHeld(slot) };
        claim.SentTicks = call.Now.Ticks;
        call.Send(slot.Executor, claim.Dispatch);
    }

    private void Drop(AttemptId attempt)
    {
        if (_undurable.Remove(attempt, out var waiting)) credits.Unhold(waiting.Slot);
    }

    private bool IsUsable(SlotSource slot) =>
        call.Placement.TakesTasks(slot.Executor) && call.Placement.EpochOf(slot.Executor) == slot.Epoch;

    private bool IsOnMost(WorkflowId workflow, ulong seq)
    {
        var bucket = Buckets.BucketOf(workflow.Place);
        var writes = new WriteRange(store.Find(workflow)?.FirstWriteOf(store.Writer) ?? 0, seq);
        var homes = call.Placement.Map.HomeOwners(bucket);
        var have = 0;
        foreach (var home in homes) have += home == call.Self || acks.IsOnDisk(home, bucket, writes) ? 1 : 0;
        return have >= MajorityBallot.NeededOf(homes.Length);
    }

    private MajorityClaim Open((WorkflowId Workflow, int Task) key, int generation, int number)
    {
        if (_claims.TryGetValue(key, out var claim) && claim.Generation == generation && claim.Number == number) return claim;
        if (claim is null && _claims.Count >= ClaimsMax)
        {
            var (last, dropped) = _claims.Last();
            _crowded.Add(last.Workflow);
            Remove(last, dropped);
        }

        return _claims[key] = new MajorityClaim(generation, number, call.Now.WallMs);
    }

    // The token was never dispatched and never will be, so it is recorded as ended.
    private void Fail((WorkflowId Workflow, int Task) key, MajorityClaim claim, TimeSpan wait)
    {
        credits.Unhold(claim.Slot);
        NoteEnded(claim.Attempt);
        (claim.Phase, claim.RetryTicks) = (MajorityPhase.Waiting, call.Now.After(wait));
    }

    private void Remove((WorkflowId Workflow, int Task) key, MajorityClaim claim)
    {
        if (claim.Phase != MajorityPhase.Waiting) Fail(key, claim, TimeSpan.Zero);
        _claims.Remove(key);
    }
}
