using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Runs quorum checks, and answers those of other nodes. A check exchanges one bucket's writes with a majority of its home owners, so that
/// a node can't make an irreversible decision from state that the majority has moved past. <c>HeldDecisions</c> decides what needs one.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>At the end of the turn, behind its push, the node sends the set of writes that it has in the bucket.</item>
/// <item>An owner answers once it has those writes on disk, and includes the set of its own.</item>
/// <item>The node fetches what it lacks. The check passes when it has everything that a majority had, counting itself.</item>
/// </list>
/// <para>
/// Two majorities on one ring overlap, so of two nodes that each write a cell and then pass a check, at least one sees both cells. That
/// also holds across rings, because one member of each majority must have caught up (see <c>VoterCatchUp</c>). Nothing is stored, so a
/// restart or a ring change only repeats the checks. See docs/internals/quorum-checks.md.
/// </para>
/// </remarks>
internal sealed class QuorumChecker(
    TurnContext turn, CellStore store, VoterCatchUp catchUp, QuorumPolicy quorums, Repairer repairer, VoterSelector voters,
    Predicate<int> isComplete)
{
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SilenceMin = TimeSpan.FromSeconds(1);

    // The unfinished checks of each bucket, oldest first. At most one has been sent without passing, and only the last may be unsent.
    private readonly Dictionary<int, List<QuorumCheck>> _checksByBucket = [];
    private readonly SortedSet<int> _bucketsToAdvance = [];

    // For each peer, when it was first asked since its last answer.
    private readonly Dictionary<NodeId, long> _unansweredSinceTicks = [];
    private readonly HashSet<NodeId> _repairedOnThisRing = [];
    private long _checkCount;

    /// <summary>Changes with the ring. A check that began before then is void, even if it has passed.</summary>
    public int RingGeneration { get; private set; }

    /// <summary>The members with which this node must still repair before it has caught up.</summary>
    public IEnumerable<NodeId> AwaitedMembers => catchUp.AwaitedMembers;

    /// <summary>Returns a check that covers everything that this node writes to the bucket until the end of this turn.</summary>
    public QuorumCheck Begin(int bucket, ICheckWaiter waiter, bool needsAll)
    {
        if (!_checksByBucket.TryGetValue(bucket, out var checks)) _checksByBucket[bucket] = checks = [];
        if (checks is not [.., { Writes: null }]) checks.Add(new QuorumCheck(bucket, NextSerial()));
        var check = checks[^1];
        check.NeedsAll |= needsAll;
        check.Waiters.Add(waiter);
        _bucketsToAdvance.Add(bucket);
        return check;
    }

    /// <summary>Returns true if enough of the bucket's home owners are up for a check to pass.</summary>
    public bool IsReachable(int bucket) => quorums.IsReachable(bucket);

    /// <summary>Returns true if a new check is unlikely to pass soon, because too many owners are down or haven't been answering.</summary>
    public bool IsStalled(int bucket) =>
        turn.Placement.Map.HomeOwners(bucket).ToArray().Count(IsResponsive) < quorums.SizeOf(bucket);

    /// <summary>
    /// Returns true if the check can't pass until a member that is down has returned or has been removed, because no owner can catch up.
    /// </summary>
    public bool IsBlocked(QuorumCheck check) => catchUp.IsBlocked
        && OtherOwnersOf(check.Bucket).All(owner => turn.Placement.IsDown(owner) || check.Answers.GetValueOrDefault(owner).CannotCatchUp);

    /// <summary>
    /// Returns true if a member can no longer act on a check of an earlier ring, and this node has whatever it decided there.
    /// </summary>
    public bool HasSettledEarlierRings(NodeId member) => _repairedOnThisRing.Contains(member) || turn.Placement.HasLeft(member)
        || (turn.Placement.Find(member) is null && store.System.Removals.Find(member) is not null);

    /// <summary>Starts the repair after which <see cref="HasSettledEarlierRings"/> is true, unless the member is down.</summary>
    public void SettleEarlierRings(NodeId member)
    {
        if (!turn.Placement.IsDown(member)) repairer.Open(member);
    }

    /// <summary>Returns <see cref="HasSettledEarlierRings"/>, and calls <see cref="SettleEarlierRings"/> if that is false.</summary>
    public bool TrySettleEarlierRings(NodeId member)
    {
        if (HasSettledEarlierRings(member)) return true;
        SettleEarlierRings(member);
        return false;
    }

    public void OnPlacement()
    {
        if (RingGeneration == catchUp.RingGeneration) return;
        RingGeneration = catchUp.RingGeneration;
        var waiters = _checksByBucket.Values.SelectMany(static checks => checks).SelectMany(static check => check.Waiters).ToList();
        _checksByBucket.Clear();
        _unansweredSinceTicks.Clear();
        _repairedOnThisRing.Clear();
        Notify(waiters);
    }

    public void OnRepairCompleted(NodeId peer, ulong ring)
    {
        if (ring == turn.Placement.Map.Fingerprint) _repairedOnThisRing.Add(peer);
    }

    /// <summary>With gossip, a request can overtake the writes that it lists, so it is repeated once they have been acknowledged.</summary>
    public void OnGossipAcked(int bucket)
    {
        if (!_checksByBucket.TryGetValue(bucket, out var checks)) return;
        foreach (var check in checks) check.NextSendTicks = turn.Now.Ticks;
        _bucketsToAdvance.Add(bucket);
    }

    /// <summary>Handles a message of a check, and ignores any other.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        if (message is CheckRequests requests && requests.Ring == turn.Placement.Map.Fingerprint) Answer(from, requests);
        else if (message is CheckAnswers answers && answers.Ring == turn.Placement.Map.Fingerprint) OnAnswers(from, answers);
    }

    public void OnTick()
    {
        foreach (var (bucket, checks) in _checksByBucket)
        {
            if (checks.Exists(IsDue)) _bucketsToAdvance.Add(bucket);
        }

        // A check with answers may be waiting only for a repair, or for this node to catch up.
        bool IsDue(QuorumCheck check) => check is { PassedTicks: null, Answers.Count: > 0 } || turn.Now.Ticks >= check.NextSendTicks;
    }

    /// <summary>Sends the requests that are due. It must be called after the turn's log record has been pushed.</summary>
    public void EndTurn()
    {
        if (_bucketsToAdvance.Count == 0) return;
        catchUp.Expedite();
        var requests = new SortedDictionary<(NodeId Owner, bool IsRepeated), List<CheckedWrites>>();
        foreach (var bucket in _bucketsToAdvance)
        {
            if (!_checksByBucket.TryGetValue(bucket, out var checks)) continue;
            Advance(checks, requests);
            if (checks.Count == 0) _checksByBucket.Remove(bucket);
        }

        _bucketsToAdvance.Clear();
        foreach (var ((owner, isRepeated), entries) in requests)
        {
            _unansweredSinceTicks.TryAdd(owner, turn.Now.Ticks);
            voters.PrepareToAsk(owner, entries.Select(static entry => entry.Bucket));
            foreach (var batch in CheckedWrites.Batch(entries))
                turn.Send(owner, new CheckRequests(turn.Placement.Map.Fingerprint, isRepeated, batch));
        }
    }

    private static void Notify(List<ICheckWaiter> waiters)
    {
        foreach (var waiter in waiters.Where(static waiter => waiter.IsWaiting)) waiter.OnCheckAdvanced();
    }

    // The serial includes the epoch, so that an answer to an earlier process matches no check.
    private long NextSerial() => (long)((turn.Placement.Epoch << 40) & long.MaxValue) | ++_checkCount;

    private bool IsResponsive(NodeId owner) => !turn.Placement.IsDown(owner)
        && !(_unansweredSinceTicks.TryGetValue(owner, out var since) && turn.Now.Since(since) >= SilenceMin);

    private bool MayTakePart(int bucket) => turn.Placement.Map.IsHomeOwner(bucket, turn.Self) && isComplete(bucket);

    private DotContext WritesIn(int bucket) => store.Find(bucket)?.Context.Clone() ?? new DotContext();

    private bool Has(int bucket, DotContext writes) =>
        store.Find(bucket) is { } stored ? RetiredWriterFilter.HasSeen(turn, store, stored, writes) : writes.IsEmpty;

    // The kernel sends the answer only after the turn's log record is on disk.
    private void Answer(NodeId requester, CheckRequests requests)
    {
        catchUp.Expedite();
        var answers = new List<CheckedWrites>();
        foreach (var request in requests.Checks.Where(request => MayTakePart(request.Bucket)))
        {
            if (Has(request.Bucket, request.Writes)) answers.Add(request with { Writes = WritesIn(request.Bucket) });
            else if (requests.IsRepeated) repairer.RepairBucket(requester, request.Bucket);
        }

        foreach (var batch in CheckedWrites.Batch(answers))
            turn.Send(requester, new CheckAnswers(requests.Ring, catchUp.IsDone, batch) { CannotCatchUp = catchUp.IsBlocked });
    }

    private void OnAnswers(NodeId owner, CheckAnswers answers)
    {
        _unansweredSinceTicks.Remove(owner);
        foreach (var (bucket, serial, writes) in answers.Checks)
        {
            if (_checksByBucket.GetValueOrDefault(bucket)?.Find(sent => sent.Serial == serial) is not { Writes: not null } check) continue;
            // The first answer is kept. Each later one lists more writes, which this node might never catch up with.
            if (check.Answers.TryGetValue(owner, out var earlier) && (earlier.HasCaughtUp || !answers.HasCaughtUp))
            {
                if (!earlier.HasCaughtUp) check.Answers[owner] = earlier with { CannotCatchUp = answers.CannotCatchUp };
                continue;
            }

            check.Answers[owner] = new CheckAnswer(writes, answers.HasCaughtUp, answers.CannotCatchUp);
            Evaluate(check);
            _bucketsToAdvance.Add(bucket);
        }
    }

    // A new check waits for the one before it, so that an outage leaves only two for each bucket.
    private void Advance(List<QuorumCheck> checks, SortedDictionary<(NodeId, bool), List<CheckedWrites>> requests)
    {
        checks.RemoveAll(static check => !check.Waiters.Exists(static waiter => waiter.IsWaiting));
        foreach (var check in checks)
        {
            if (check.Writes is null)
                (check.Writes, check.FirstSentTicks, check.NextSendTicks) = (WritesIn(check.Bucket), turn.Now.Ticks, turn.Now.Ticks);
            Evaluate(check);
            if (!IsFinished(check) && turn.Now.Ticks >= check.NextSendTicks) Send(check, requests);
            if (check.PassedTicks is not null) continue;
            checks[^1].NextSendTicks = check.NextSendTicks;
            break;
        }

        checks.RemoveAll(IsFinished);
    }

    private bool IsFinished(QuorumCheck check) => check.PassedTicks is not null
        && (!check.NeedsAll || OtherOwnersOf(check.Bucket).All(check.IsConfirmedBy));

    private IEnumerable<NodeId> OtherOwnersOf(int bucket) =>
        turn.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self);

    private void Send(QuorumCheck check, SortedDictionary<(NodeId, bool), List<CheckedWrites>> requests)
    {
        var age = turn.Now.Since(check.FirstSentTicks);
        check.NextSendTicks = turn.Now.Ticks + Math.Clamp(age.Ticks / 2, RetryDelayMin.Ticks, RetryDelayMax.Ticks);
        check.Waiters.RemoveAll(static waiter => !waiter.IsWaiting);
        if (age >= RetryDelayMin) voters.OnRequestLate();
        foreach (var owner in turn.Placement.Map.HomeOwners(check.Bucket))
        {
            if (owner == turn.Self || turn.Placement.IsDown(owner) || !(check.NeedsAll || voters.MustAsk(owner, check.Bucket))) continue;
            var hasAnswered = check.Answers.TryGetValue(owner, out var answer);
            if (answer.MissingWrites is not null) repairer.RepairBucket(owner, check.Bucket);
            if (hasAnswered && (answer.HasCaughtUp || check.PassedTicks is not null)) continue;
            var key = (owner, age >= RetryDelayMin);
            if (!requests.TryGetValue(key, out var entries)) requests[key] = entries = [];
            entries.Add(new CheckedWrites(check.Bucket, check.Serial, check.Writes!));
        }
    }

    private void Evaluate(QuorumCheck check)
    {
        var (confirmed, hasCaughtUp, hasNewAnswer) = (1, catchUp.IsDone, false);
        foreach (var owner in OtherOwnersOf(check.Bucket))
        {
            if (!check.Answers.TryGetValue(owner, out var answer)) continue;
            if (answer.MissingWrites is { } writes)
            {
                if (!Has(check.Bucket, writes)) continue;
                check.Answers[owner] = answer with { MissingWrites = null };
                hasNewAnswer = true;
            }

            confirmed++;
            hasCaughtUp |= answer.HasCaughtUp;
        }

        var passes = check.PassedTicks is null && hasCaughtUp && confirmed >= quorums.SizeOf(check.Bucket) && MayTakePart(check.Bucket);
        if (passes) check.PassedTicks = turn.Now.Ticks;
        if (passes || (hasNewAnswer && check is { PassedTicks: not null, NeedsAll: true })) Notify(check.Waiters);
    }
}
