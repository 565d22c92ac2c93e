using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// The proposer of Multi-Paxos (Lamport 2001), which gives each run of a workflow method a single journal, even across restarts and
/// partitions. It runs on the run's planner, where it starts terms, appends journal entries, and determines when they are committed. The
/// run's home owners are the voters.
/// </summary>
/// <remarks>
/// A term (a ballot, in Paxos) names the planner that may append. Terms and entries are ordinary cells that spread by push and repair, so
/// the messages of this protocol only request confirmation. The head is the entry with the highest term, and then the highest number, that
/// has arrived together with all its predecessors. <c>Advance</c> takes a run through these steps:
/// <list type="number">
/// <item><c>StartTerm</c> writes a term that is higher than any known term.</item>
/// <item><c>VoteCollector.SendRequests</c> sends <c>TermAsks</c> behind the push. <c>Voter</c> responds with <c>TermVotes</c> once it has
/// the planner's writes, or reports a higher term.</item>
/// <item><c>OnVotes</c> records the votes. If a voter has writes that the planner is missing, <c>VoteCollector.FetchFromVoters</c> repairs
/// with that voter.</item>
/// <item>Once the planner has all that a quorum has, <c>OpenTerm</c> appends an empty entry after the head. Committing that entry opens the
/// term. An empty journal without rivals for its key needs no such entry.</item>
/// <item><c>Append</c> writes each decision as a further entry, and requests votes as in step 2. <c>Confirm</c> requests them for other
/// writes, such as a claim or a signal.</item>
/// <item>When <c>VoteCollector.HighestConfirmedSerial</c> shows a quorum, <c>AdvanceCommit</c> records the committed entry in a cell,
/// notifies the waiting callers, and has the run planned again.</item>
/// <item>A planner that sees a higher term calls <c>StepDown</c>, and starts another term only after a random pause.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>An entry is committed only when a quorum has it on disk and knows no higher term. Only committed decisions take effect.</item>
/// <item>A planner commits only entries of its own term, and has at most one uncommitted entry for each run.</item>
/// <item>A new term starts from everything that a quorum has, so it includes every committed entry.</item>
/// <item>Votes count only on the planner's ring, and a change of the ring or of the writer ID ends the term. Every quorum includes a voter
/// that has caught up with earlier rings (<c>VoterCatchUp</c>).</item>
/// </list>
/// </remarks>
internal sealed class Proposer(
    TurnContext turn, CellStore store, CellWriter writes, VoterCatchUp catchUp, QuorumPolicy quorums, VoteCollector voteCollector,
    Predicate<int> leadsBucket)
{
    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<WorkflowId, Leadership> _leadershipByRun = [];

    // This set has the keys of `_leadershipByRun` that are waiting for a term or a confirmation.
    private readonly SortedSet<WorkflowId> _busyRuns = [];

    /// <summary>The runs whose consensus state has changed, and that the planner must plan again.</summary>
    public Queue<WorkflowId> RunsToReplan { get; } = [];

    /// <summary>The runs that are waiting for a term or a confirmation.</summary>
    public IEnumerable<Leadership> Busy => _busyRuns.Select(id => _leadershipByRun[id]);

    public IEnumerable<Leadership> BusyIn(int bucket) => _busyRuns.InBucket(bucket).Select(id => _leadershipByRun[id]);

    public Leadership? FindBusy(WorkflowId run) => _busyRuns.Contains(run) ? _leadershipByRun[run] : null;

    /// <summary>
    /// Returns this node's open term for the run, and starts to acquire one if there is none. Returns null while that has to wait for
    /// votes. The run is added to <c>RunsToReplan</c> when the term opens.
    /// </summary>
    public Leadership? EnsureLeadership(WorkflowCells root)
    {
        if (FindOpenTerm(root) is { } open) return open;
        var leadership = Activate(root);

        // The term is open, but no quorum is reachable. This confirmation wakes the run when a quorum is back.
        if (leadership.IsIdle) RequestConfirmation(leadership);
        Advance(leadership);
        return FindOpenTerm(root);
    }

    /// <summary>Returns this node's open term for the run if a quorum is reachable, or else null. It doesn't start a term.</summary>
    public Leadership? FindOpenTerm(WorkflowCells root) =>
        OpenTermOf(root) is not null && quorums.IsReachable(root.Bucket) ? _leadershipByRun[root.Id] : null;

    /// <summary>Returns the term that this node has opened and still holds, even while no quorum is reachable, or else null.</summary>
    public Term? OpenTermOf(WorkflowCells root) =>
        _leadershipByRun.TryGetValue(root.Id, out var leadership) && leadership.Root == root && leadership.Stage == LeadershipStage.Open
            && HoldsTerm(leadership) ? leadership.Term : null;

    /// <summary>
    /// Returns true if this node has an open term, and no other node has had a term since the given one. A term that was ever opened is on
    /// a quorum, so this node has fetched it before opening its own.
    /// </summary>
    public bool HasLedSince(WorkflowCells root, Term earlier) => OpenTermOf(root) is { } open && (open == earlier
        || root.OfKind(CellKind.Term).Select(static cell => Term.Of(cell.Key.Subkey))
            .All(term => term.Planner == turn.Self || term.CompareTo(earlier) < 0));

    /// <summary>
    /// Appends a decision or a retry to the journal. The term must be open, all earlier entries must be committed, and the chunks of the
    /// body must already be written.
    /// </summary>
    public void Append(Leadership leadership, ulong id, Blob body, int? rewindsTo = null)
    {
        Invariant.Holds(leadership is { Stage: LeadershipStage.Open, PendingTailSerial: null }, "a decision follows a firm entry");
        WriteEntry(Activate(leadership.Root), leadership.Tail, id, body, rewindsTo);
        Advance(leadership);
    }

    /// <summary>
    /// Writes a proposal for a claim within the run. Because it is stored in the top-level workflow, every later confirmation on a node
    /// that has received it without a gap also covers this node's earlier writes, whichever node asks for that confirmation.
    /// </summary>
    public void ProposeClaim(WorkflowCells root, Subkey key, byte[] payload) =>
        writes.Write(new CellKey(root.Id, CellKind.ClaimProposal, key), payload);

    /// <summary>
    /// Asks a quorum to confirm everything that this node has written so far for the run and its children, so that every later planner will
    /// have it. The callback gets true on success, and false after a timeout or if this node stops planning the run.
    /// </summary>
    public void Confirm(WorkflowCells root, Action<bool> onDone)
    {
        var leadership = Activate(root);
        leadership.Waiters.Enqueue((RequestConfirmation(leadership), turn.Now.After(turn.Settings.CommandTimeout), onDone));
        Advance(leadership);
    }

    /// <summary>
    /// Discards the state of a run that has finished or was deleted, unless callers are still waiting for a confirmation.
    /// </summary>
    public void Forget(WorkflowId run)
    {
        if (_leadershipByRun.TryGetValue(run, out var leadership) && leadership.Waiters.Count == 0) Remove(leadership);
    }

    public void OnVotes(NodeId owner, TermVotes votes)
    {
        if (votes.Ring != turn.Placement.Map.Fingerprint) return;
        foreach (var vote in votes.Votes)
        {
            if (FindBusy(vote.Run) is not { Stage: not LeadershipStage.Waiting } leadership) continue;

            // A vote for a serial that was never requested is ignored, and so is a vote that a later vote has overtaken.
            var isCurrent = vote.Serial <= leadership.Serial
                && !(leadership.Votes.TryGetValue(owner, out var previousVote) && previousVote.Vote.Serial > vote.Serial);
            if (vote.Term.CompareTo(leadership.Term) > 0) StepDown(leadership, vote.Term);
            else if (vote.Term == leadership.Term && isCurrent) leadership.Votes[owner] = (vote, votes.HasCaughtUp);
            store.CloseRecordIfLarge();
            Advance(leadership);
        }
    }

    /// <summary>Discards the state of the runs that this node no longer plans, and retries the other busy runs on the next tick.</summary>
    public void OnPlannerRoleChanged()
    {
        foreach (var leadership in _leadershipByRun.Values.Where(IsNoLongerPlanned).OrderBy(static leadership => leadership.Root.Id)
            .ToList())
            Remove(leadership);
        foreach (var leadership in Busy) leadership.NextRetryTicks = turn.Now.Ticks;
    }

    /// <summary>Repeats the vote requests that are due, and fails the confirmations that have timed out.</summary>
    public void OnTick()
    {
        if (_busyRuns.Count == 0) return;
        foreach (var leadership in Busy.Where(leadership => leadership.NextRetryTicks <= turn.Now.Ticks).ToList())
        {
            if (store.Budget.IsExhaustedForInputs) return;
            while (leadership.Waiters.TryPeek(out var waiter) && waiter.UntilTicks <= turn.Now.Ticks)
                leadership.Waiters.Dequeue().OnDone(false);
            store.CloseRecordIfLarge();
            voteCollector.RequestVotes(leadership);
            Advance(leadership);
        }
    }

    private bool IsNoLongerPlanned(Leadership leadership) =>
        store.Find(leadership.Root.Id) != leadership.Root || !turn.Plans(leadership.Root);

    private bool HoldsTerm(Leadership leadership) =>
        leadership.TermBasis == (catchUp.RingGeneration, store.Writer) && RunReplica.TermOf(leadership.Root) == leadership.Term;

    private Leadership Activate(WorkflowCells root)
    {
        if (_leadershipByRun.TryGetValue(root.Id, out var leadership) && leadership.Root != root) Remove(leadership);
        if (leadership?.Root != root) _leadershipByRun[root.Id] = leadership = new Leadership(root);
        if (_busyRuns.Add(root.Id)) leadership.LastProgressTicks = turn.Now.Ticks;
        return leadership;
    }

    private long RequestConfirmation(Leadership leadership)
    {
        voteCollector.RequestVotes(leadership);
        return ++leadership.Serial;
    }

    // Takes the run through as many stages as its votes allow. With a single owner, all of them complete in one call.
    private void Advance(Leadership leadership)
    {
        // `HasLostKey` means that another run with the same key has started, so this run never can.
        if (IsNoLongerPlanned(leadership) || leadership.Root.HasLostKey)
        {
            Remove(leadership);
            RunsToReplan.Enqueue(leadership.Root.Id);
            return;
        }

        if (!leadsBucket(leadership.Root.Bucket)) return;
        using var workScope = leadership.Root.BeginWorkScope();
        catchUp.Expedite();
        if (leadership.Stage != LeadershipStage.Waiting && !HoldsTerm(leadership))
            StepDown(leadership, new RunReplica(leadership.Root).Term);
        if (!quorums.IsReachable(leadership.Root.Bucket)) return;
        if (leadership.Stage == LeadershipStage.Waiting) StartTerm(leadership);
        if (leadership.Stage == LeadershipStage.Preparing) OpenTerm(leadership);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                leadership.PendingTailSerial is null
                    ? leadership.Stage != LeadershipStage.Opening
                    : leadership.PendingTailSerial > leadership.CommittedSerial,
                "an entry stays pending exactly until its serial is confirmed");
        }

        if (leadership.Stage >= LeadershipStage.Opening) AdvanceCommit(leadership, voteCollector.HighestConfirmedSerial(leadership));
    }

    private void StepDown(Leadership leadership, Term highest)
    {
        if (highest != leadership.Term) leadership.PausedUntilTicks = turn.Now.After(turn.Prng.Between(BackoffMin, BackoffMax));
        leadership.Resign(highest);
        RunsToReplan.Enqueue(leadership.Root.Id);
    }

    private void StartTerm(Leadership leadership)
    {
        var replica = new RunReplica(leadership.Root);
        var round = Term.Max(leadership.Term, replica.Term).Round;
        if (turn.Now.Ticks < leadership.PausedUntilTicks || replica.IsOutranked || round == Term.RoundMax) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                leadership.Votes.Count == 0 && leadership.Tail is null && leadership.PendingTailSerial is null,
                "a new term starts without the votes or entries of an earlier term");
        }

        leadership.Stage = LeadershipStage.Preparing;
        leadership.Term = new Term(round + 1, turn.Self);
        leadership.TermBasis = (catchUp.RingGeneration, store.Writer);
        writes.Write(new CellKey(leadership.Root.Id, CellKind.Term, leadership.Term.Key), CellPayloads.Empty);
        RequestConfirmation(leadership);
    }

    // The head may have been committed without any node knowing that. An entry of this term after the head commits it for certain, and
    // outranks any entry that this planner hasn't seen. If there is no head, such an entry is needed only to decide which of several runs
    // with the same key keeps the key.
    private void OpenTerm(Leadership leadership)
    {
        var method = leadership.Root.Method!;
        var replica = new RunReplica(leadership.Root);

        // `IsBehind` means that an entry is known to be committed but hasn't arrived here.
        if (voteCollector.HighestConfirmedSerial(leadership) == 0 || (method.Journal.IsBehind && !leadership.Root.IsForceCancelled))
            voteCollector.FetchFromVoters(leadership);
        else if (replica.IsOutranked) leadership.Resign(leadership.Term);
        else if (method.Chain.Head is null && !replica.HasRivals && !method.Journal.IsBehind) leadership.Stage = LeadershipStage.Open;
        else
        {
            leadership.Stage = LeadershipStage.Opening;
            method.Invalidate();

            // The empty entry gets a unique ID from the timestamp and this node's ID.
            WriteEntry(leadership, method.Chain.Head, StableHash.Of(writes.NextTimestamp().Value, turn.Self.Value), Blob.Of(default));
        }
        if (Assertions.Enabled)
        {
            Assertions.Check(
                leadership.Stage < LeadershipStage.Opening || 1 + leadership.Votes.Count >= quorums.SizeOf(leadership.Root.Bucket),
                "a term is opened only with a quorum of votes");
        }
    }

    private void WriteEntry(Leadership leadership, JournalEntry? previous, ulong id, Blob body, int? rewindsTo = null)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                leadership.Stage >= LeadershipStage.Opening && leadership.Term.Planner == turn.Self,
                "an entry is written only in a term that this node has prepared");
        }

        var entry = new JournalEntry(id, new EntryRank(leadership.Term, (previous?.Number ?? 0) + 1), previous?.Id ?? 0, body.Length)
        {
            RewindsTo = rewindsTo,
        };
        writes.Write(new CellKey(leadership.Root.Id, CellKind.JournalEntry, entry.Key), entry.Encode(body));
        leadership.Tail = entry;
        leadership.PendingTailSerial = RequestConfirmation(leadership);
    }

    private void AdvanceCommit(Leadership leadership, long serial)
    {
        if (serial <= leadership.CommittedSerial) return;
        if (Assertions.Enabled) Assertions.Check(serial <= leadership.Serial, "a quorum confirms only requests that were sent");
        leadership.CommittedSerial = serial;
        leadership.LastProgressTicks = turn.Now.Ticks;
        if (leadership.PendingTailSerial <= serial) CommitTail(leadership);
        if (leadership.Stage != LeadershipStage.Open) return;
        if (leadership.IsIdle) _busyRuns.Remove(leadership.Root.Id);
        RunsToReplan.Enqueue(leadership.Root.Id);
        if (!leadership.IsNotifying) NotifyWaiters(leadership);
    }

    private void NotifyWaiters(Leadership leadership)
    {
        leadership.IsNotifying = true;
        try
        {
            while (leadership.Waiters.TryPeek(out var waiter) && waiter.Serial <= leadership.CommittedSerial)
            {
                leadership.Waiters.Dequeue().OnDone(true);
                if (leadership.Waiters.Count > 0) store.CloseRecordIfLarge();
            }
        }
        finally
        {
            leadership.IsNotifying = false;
        }
    }

    // Counts the votes independently of `VoteCollector`, for an assertion. The planner's own vote is the 1.
    private bool HasQuorumForTail(Leadership leadership) =>
        1 + leadership.Votes.Values.Count(received => received.Vote.Serial >= leadership.PendingTailSerial)
        >= quorums.SizeOf(leadership.Root.Bucket);

    private void CommitTail(Leadership leadership)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(HasQuorumForTail(leadership), "an entry is committed only with a quorum of votes");
            Assertions.Check(
                leadership.Tail is not null && leadership.Tail.Rank.Term == leadership.Term,
                "a planner commits only an entry of its own term");
        }

        // Each term and writer ID (part `C` of the key) has its own cell, so that if the journal ever forks, both branches can be detected.
        writes.Write(new CellKey(leadership.Root.Id, CellKind.CommitMarker, leadership.Term.Key with { C = store.Writer }),
            CommittedEntry.Encode(leadership.Tail!));
        leadership.PendingTailSerial = null;
        leadership.Stage = LeadershipStage.Open;
    }

    private void Remove(Leadership leadership)
    {
        _leadershipByRun.Remove(leadership.Root.Id);
        _busyRuns.Remove(leadership.Root.Id);
        leadership.Resign(leadership.Term);
        while (leadership.Waiters.TryDequeue(out var waiter)) waiter.OnDone(false);
    }
}
