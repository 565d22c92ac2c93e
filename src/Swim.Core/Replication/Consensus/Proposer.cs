using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Agreement;

/// <summary>The planner's side of Multi-Paxos for each run: it takes terms, appends entries, and finds out when they are firm.</summary>
internal sealed class Proposer(
    ReplicaCall call, CellStore store, CellWriter writes, CatchUp catchUp, Quorums quorums, Ballots ballots, Predicate<int> plans)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<WorkflowId, Leadership> _all = [];
    private readonly SortedSet<WorkflowId> _busy = [];

    /// <summary>The runs that can go on, and that the planner has yet to look at.</summary>
    public Queue<WorkflowId> Woken { get; } = [];

    /// <summary>The runs that wait for a term or a confirmation.</summary>
    public IEnumerable<Leadership> Busy => _busy.Select(id => _all[id]);

    public IEnumerable<Leadership> BusyIn(int bucket) => _busy.InBucket(bucket).Select(id => _all[id]);

    public Leadership? FindBusy(WorkflowId run) => _busy.Contains(run) ? _all[run] : null;

    /// <summary>Returns the open term of this node for a run. Otherwise it begins to take one, and the run is woken when it has it.</summary>
    public Leadership? Lead(WorkflowCells root)
    {
        if (FindOpen(root) is { } open) return open;
        var lead = Engage(root);

        // This confirmation wakes the run when a quorum can be reached again.
        if (lead.IsIdle) Request(lead);
        Review(lead);
        return FindOpen(root);
    }

    /// <summary>Returns the open term of this node for a run, and takes none.</summary>
    public Leadership? FindOpen(WorkflowCells root) => TermOf(root) is not null && quorums.IsReachable(root.Bucket) ? _all[root.Id] : null;

    /// <summary>Returns the term that this node has opened and still holds, even while it lacks a quorum.</summary>
    public Term? TermOf(WorkflowCells root) =>
        _all.TryGetValue(root.Id, out var lead) && lead.Root == root && lead.Stage == LeadershipStage.Open && HasTerm(lead) ? lead.Term : null;

    /// <summary>Appends a decision or a retry in an open term whose entries are all firm. The chunks of its body have been written.</summary>
    public void Append(Leadership lead, ulong id, Blob body, int? rewindsTo = null)
    {
        Invariant.Holds(lead is { Stage: LeadershipStage.Open, TailSerial: null }, "a decision follows a firm entry");
        Write(Engage(lead.Root), lead.Tail, id, body, rewindsTo);
        Review(lead);
    }

    /// <summary>Finds out whether every later planner will have all that this node has written of the run's tree so far.</summary>
    public void Confirm(WorkflowCells root, Action<bool> then)
    {
        var lead = Engage(root);
        lead.Waiters.Enqueue((Request(lead), call.Now.After(call.Settings.CommandTimeout), then));
        Review(lead);
    }

    /// <summary>The run has ended, or is gone.</summary>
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
            var isNews = vote.Serial <= lead.Serial && !(lead.Votes.TryGetValue(owner, out var known) && known.Vote.Serial > vote.Serial);
            if (vote.Term.CompareTo(lead.Term) > 0) GiveWay(lead, vote.Term);
            else if (vote.Term == lead.Term && isNews) lead.Votes[owner] = (vote, votes.HasCaughtUp);
            store.CutIfWide();
            Review(lead);
        }
    }

    /// <summary>This node may plan other runs than before.</summary>
    public void OnDutiesChanged()
    {
        foreach (var lead in _all.Values.Where(IsOver).OrderBy(static lead => lead.Root.Id).ToList()) Drop(lead);
        foreach (var lead in Busy) lead.RepeatTicks = call.Now.Ticks;
    }

    /// <summary>Time has passed.</summary>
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
        lead.Stage = LeadershipStage.Preparing;
        lead.Term = new Term(round + 1, call.Self);
        lead.Basis = (catchUp.RingCount, store.Writer);
        writes.Write(new CellKey(lead.Root.Id, CellKind.Term, lead.Term.Key), CellPayloads.Empty);
        Request(lead);
    }

    // The head may be firm without anybody knowing. An entry of this term behind it makes it so, and outranks whatever is still hidden.
    // Without a head, such an entry is needed only to settle which rival keeps the key.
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
    }

    private void Write(Leadership lead, JournalEntry? previous, ulong id, Blob body, int? rewindsTo = null)
    {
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
        // Each term has its own register, so that a fork leaves a trace of both branches.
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
