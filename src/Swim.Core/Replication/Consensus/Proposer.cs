using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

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
    ReplicaCall call, CellStore store, CellWriter writes, CatchUp catchUp, Quorums quorums, Ballots ballots, Predicate<int> plans)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<WorkflowId, Leadership> _all = [];

    // This set has the keys of `_leadershipByRun` that are waiting for a term or a confirmation.
    private readonly SortedSet<WorkflowId> _busy = [];

    /// <summary>The runs whose consensus state has changed, and that the planner must plan again.</summary>
    public Queue<WorkflowId> Woken { get; } = [];

    /// <summary>The runs that are waiting for a term or a confirmation.</summary>
    public IEnumerable<Leadership> Busy => _busy.Select(id => _all[id]);

    public IEnumerable<Leadership> BusyIn(int bucket) => _busy.InBucket(bucket).Select(id => _all[id]);

    public Leadership? FindBusy(WorkflowId run) => _busy.Contains(run) ? _all[run] : null;

    /// <summary>
    /// Returns this node's open term for the run, and starts to acquire one if there is none. Returns null while that has to wait for
    /// votes. The run is added to <c>RunsToReplan</c> when the term opens.
    /// </summary>
    public Leadership? Lead(WorkflowCells root)
    {
        if (FindOpen(root) is { } open) return open;
        var lead = Engage(root);

        // The term is open, but no quorum is reachable. This confirmation wakes the run when a quorum is back.
        if (lead.IsIdle) Request(lead);
        Review(lead);
        return FindOpen(root);
    }

    /// <summary>Returns this node's open term for the run if a quorum is reachable, or else null. It doesn't start a term.</summary>
    public Leadership? FindOpen(WorkflowCells root) => TermOf(root) is not null && quorums.IsReachable(root.Bucket) ? _all[root.Id] : null;

    /// <summary>Returns the term that this node has opened and still holds, even while no quorum is reachable, or else null.</summary>
    public Term? TermOf(WorkflowCells root) =>
        _all.TryGetValue(root.Id, out var lead) && lead.Root == root && lead.Stage == LeadershipStage.Open && HasTerm(lead) ? lead.Term : null;

    /// <summary>
    /// Appends a decision or a retry to the journal. The term must be open, all earlier entries must be committed, and the chunks of the
    /// body must already be written.
    /// </summary>
    public void Append(Leadership lead, ulong id, Blob body, int? rewindsTo = null)
    {
        Invariant.Holds(lead is { Stage: LeadershipStage.Open, TailSerial: null }, "a decision follows a firm entry");
        Write(Engage(lead.Root), lead.Tail, id, body, rewindsTo);
        Review(lead);
    }

    /// <summary>
    /// Asks a quorum to confirm everything that this node has written so far for the run and its children, so that every later planner will
    /// have it. The callback gets true on success, and false after a timeout or if this node stops planning the run.
    /// </summary>
    public void Confirm(WorkflowCells root, Action<bool> then)
    {
        var lead = Engage(root);
        lead.Waiters.Enqueue((Request(lead), call.Now.After(call.Settings.CommandTimeout), then));
        Review(lead);
    }

    /// <summary>
    /// Discards the state of a run that has finished or was deleted, unless callers are still waiting for a confirmation.
    /// </summary>
    public void Forget(WorkflowId run)
    {
        if (_all.TryGetValue(run, out var lead) && lead.Waiters.Count == 0) Drop(lead);
    }

    public void OnVotes(NodeId owner, TermVotes votes)
    {
        if (votes.Ring != call.Placement.Map.Fingerprint) return;
        foreach (var vote in votes.Votes)
        {
            if (FindBusy(vote.Run) is not { Stage: not LeadershipStage.Waiting } lead) continue;

            // A vote for a serial that was never requested is ignored, and so is a vote that a later vote has overtaken.
            var isNews = vote.Serial <= lead.Serial && !(lead.Votes.TryGetValue(owner, out var known) && known.Vote.Serial > vote.Serial);
            if (vote.Term.CompareTo(lead.Term) > 0) GiveWay(lead, vote.Term);
            else if (vote.Term == lead.Term && isNews) lead.Votes[owner] = (vote, votes.HasCaughtUp);
            store.CutIfWide();
            Review(lead);
        }
    }

    /// <summary>Discards the state of the runs that this node no longer plans, and retries the other busy runs on the next tick.</summary>
    public void OnDutiesChanged()
    {
        foreach (var lead in _all.Values.Where(IsOver).OrderBy(static lead => lead.Root.Id).ToList()) Drop(lead);
        foreach (var lead in Busy) lead.RepeatTicks = call.Now.Ticks;
    }

    /// <summary>Repeats the vote requests that are due, and fails the confirmations that have timed out.</summary>
    public void Tend()
    {
        if (_busy.Count == 0) return;
        foreach (var lead in Busy.Where(lead => lead.RepeatTicks <= call.Now.Ticks).ToList())
        {
            if (store.Budget.IsSpentOnInputs) return;
            while (lead.Waiters.TryPeek(out var waiter) && waiter.UntilTicks <= call.Now.Ticks) lead.Waiters.Dequeue().Then(false);
            store.CutIfWide();
            ballots.Ask(lead);
            Review(lead);
        }
    }

    private bool IsOver(Leadership lead) => store.Find(lead.Root.Id) != lead.Root || !call.Plans(lead.Root);

    private bool HasTerm(Leadership lead) =>
        lead.Basis == (catchUp.RingCount, store.Writer) && RunCopy.TermOf(lead.Root) == lead.Term;

    private Leadership Engage(WorkflowCells root)
    {
        if (_all.TryGetValue(root.Id, out var lead) && lead.Root != root) Drop(lead);
        if (lead?.Root != root) _all[root.Id] = lead = new Leadership(root);
        if (_busy.Add(root.Id)) lead.ProgressTicks = call.Now.Ticks;
        return lead;
    }

    private long Request(Leadership lead)
    {
        ballots.Ask(lead);
        return ++lead.Serial;
    }

    // Takes the run through as many stages as its votes allow. With a single owner, all of them complete in one call.
    private void Review(Leadership lead)
    {
        if (IsOver(lead) || lead.Root.HasLostKey)
        {
            Drop(lead);
            Woken.Enqueue(lead.Root.Id);
            return;
        }

        if (!plans(lead.Root.Bucket)) return;
        using var holding = lead.Root.TakeInHand();
        catchUp.Hasten();
        if (lead.Stage != LeadershipStage.Waiting && !HasTerm(lead)) GiveWay(lead, new RunCopy(lead.Root).Term);
        if (!quorums.IsReachable(lead.Root.Bucket)) return;
        if (lead.Stage == LeadershipStage.Waiting) TakeTerm(lead);
        if (lead.Stage == LeadershipStage.Preparing) OpenTerm(lead);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                lead.TailSerial is null ? lead.Stage != LeadershipStage.Opening : lead.TailSerial > lead.FirmSerial,
                "an entry stays pending exactly until its serial is confirmed");
        }
        if (lead.Stage >= LeadershipStage.Opening) NoteFirm(lead, ballots.Count(lead));
    }

    private void GiveWay(Leadership lead, Term highest)
    {
        if (highest != lead.Term) lead.PausedUntilTicks = call.Now.After(call.Prng.Between(PauseMin, PauseMax));
        lead.Resign(highest);
        Woken.Enqueue(lead.Root.Id);
    }

    private void TakeTerm(Leadership lead)
    {
        var copy = new RunCopy(lead.Root);
        var round = Term.Max(lead.Term, copy.Term).Round;
        if (call.Now.Ticks < lead.PausedUntilTicks || copy.IsOutranked || round == Term.RoundMax) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                lead.Votes.Count == 0 && lead.Tail is null && lead.TailSerial is null,
                "a new term starts without the votes or entries of an earlier term");
        }
        lead.Stage = LeadershipStage.Preparing;
        lead.Term = new Term(round + 1, call.Self);
        lead.Basis = (catchUp.RingCount, store.Writer);
        writes.Write(new CellKey(lead.Root.Id, CellKind.Term, lead.Term.Key), CellPayloads.Empty);
        Request(lead);
    }

    // The head may have been committed without any node knowing that. An entry of this term after the head commits it for certain, and
    // outranks any entry that this planner hasn't seen. If there is no head, such an entry is needed only to decide which of several runs
    // with the same key keeps the key.
    private void OpenTerm(Leadership lead)
    {
        var method = lead.Root.Method!;
        var copy = new RunCopy(lead.Root);
        if (ballots.Count(lead) == 0 || (method.Journal.IsBehind && !lead.Root.IsForced)) ballots.Fetch(lead);
        else if (copy.IsOutranked) lead.Resign(lead.Term);
        else if (method.Chain.Head is null && !copy.HasRivals && !method.Journal.IsBehind) lead.Stage = LeadershipStage.Open;
        else
        {
            lead.Stage = LeadershipStage.Opening;
            method.Invalidate();
            Write(lead, method.Chain.Head, StableHash.Of(writes.Tick().Value, call.Self.Value), Blob.Of(default));
        }
        if (Assertions.Enabled)
        {
            Assertions.Check(
                lead.Stage < LeadershipStage.Opening || 1 + lead.Votes.Count >= quorums.SizeOf(lead.Root.Bucket),
                "a term is opened only with a quorum of votes");
        }
    }

    private void Write(Leadership lead, JournalEntry? previous, ulong id, Blob body, int? rewindsTo = null)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                lead.Stage >= LeadershipStage.Opening && lead.Term.Planner == call.Self,
                "an entry is written only in a term that this node has prepared");
        }
        var entry = new JournalEntry(id, new EntryRank(lead.Term, (previous?.Number ?? 0) + 1), previous?.Id ?? 0, body.Length)
        {
            RewindsTo = rewindsTo,
        };
        writes.Write(new CellKey(lead.Root.Id, CellKind.JournalEntry, entry.Key), entry.Encode(body));
        lead.Tail = entry;
        lead.TailSerial = Request(lead);
    }

    private void NoteFirm(Leadership lead, long serial)
    {
        if (serial <= lead.FirmSerial) return;
        if (Assertions.Enabled) Assertions.Check(serial <= lead.Serial, "a quorum confirms only requests that were sent");
        lead.FirmSerial = serial;
        lead.ProgressTicks = call.Now.Ticks;
        if (lead.TailSerial <= serial) MarkFirm(lead);
        if (lead.Stage != LeadershipStage.Open) return;
        if (lead.IsIdle) _busy.Remove(lead.Root.Id);
        Woken.Enqueue(lead.Root.Id);
        if (!lead.IsNotifying) NotifyWaiters(lead);
    }

    private void NotifyWaiters(Leadership lead)
    {
        lead.IsNotifying = true;
        try
        {
            while (lead.Waiters.TryPeek(out var waiter) && waiter.Serial <= lead.FirmSerial)
            {
                lead.Waiters.Dequeue().Then(true);
                if (lead.Waiters.Count > 0) store.CutIfWide();
            }
        }
        finally
        {
            lead.IsNotifying = false;
        }
    }

    private void MarkFirm(Leadership lead)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                1 + lead.Votes.Values.Count(received => received.Vote.Serial >= lead.TailSerial) >= quorums.SizeOf(lead.Root.Bucket),
                "an entry is committed only with a quorum of votes");
        }
        if (Assertions.Enabled)
            Assertions.Check(lead.Tail is not null && lead.Tail.Rank.Term == lead.Term, "a planner commits only an entry of its own term");
        // Each term has its own register, so that if the journal ever forks, both branches can be detected.
        writes.Write(new CellKey(lead.Root.Id, CellKind.FirmEntry, lead.Term.Key with { C = store.Writer }), FirmEntry.Encode(lead.Tail!));
        lead.TailSerial = null;
        lead.Stage = LeadershipStage.Open;
    }

    private void Drop(Leadership lead)
    {
        _all.Remove(lead.Root.Id);
        _busy.Remove(lead.Root.Id);
        lead.Resign(lead.Term);
        while (lead.Waiters.TryDequeue(out var waiter)) waiter.Then(false);
    }
}
