using System.Buffers.Binary;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Membership;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Majority;

/// <summary>
/// The voter's side of majority claims: for one lease after it granted a token it refuses every other token for the same task and
/// generation, unless the asker knows the granted one to have ended. Times only by the monotonic clock. Its votes are in memory alone: after
/// a start it refuses for one whole lease whatever it may have voted on in an earlier life, which covers a lost disk and an old backup as well.
/// </summary>
internal sealed class MajorityVoter(ReplicaCall call, CellStore store, ClockMonitor clock)
{
    /// <summary>Leases kept in mind; beyond it claims are refused.</summary>
    public const int LeasesMax = 100_000;

    // Of more voters that are gone it must think as the asker does.
    private const int GoneMax = 8;
    private const int StrangersMax = 10_000;

    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(1);
    private readonly SortedDictionary<(WorkflowId Workflow, int Task, int Generation), (ulong Token, long UntilTicks)> _leases = [];
    private readonly SortedDictionary<NodeId, long> _movedTicks = [];
    private readonly SortedSet<NodeId> _left = [];
    private readonly SortedDictionary<NodeId, long> _strangerSince = [];
    private Now _started;
    private bool _isStarted;
    private bool _isFirstLife;
    private ulong _epoch;
    private long _sweepDue;

    /// <summary>Names the voters that are counted: those that have not left.</summary>
    public static ulong CountingOf(Placement placement, IReadOnlyList<NodeId> voters) => NameOf(MajorityBallot.CountedOf(voters, placement));

    private static ulong NameOf(IEnumerable<NodeId> counted)
    {
        Span<byte> bytes = stackalloc byte[8];
        var hash = 0UL;
        foreach (var voter in counted)
        {
            BinaryPrimitives.WriteUInt64BigEndian(bytes, voter.Value);
            hash = StableHash.Of(bytes, hash);
        }

        return hash;
    }

    /// <summary>The members changed: notes who has left or come back, and when that was heard of.</summary>
    public void OnPlacement()
    {
        var left = call.Placement.LeftMembers.ToList();
        if (_isStarted)
        {
            foreach (var node in left.Where(node => !_left.Contains(node)).Concat(_left.Where(node => !call.Placement.HasLeft(node)))) _movedTicks[node] = call.Now.Ticks;
        }
        else
        {
            _isFirstLife = store.Writer == 0 && !store.IsDamaged && call.Placement.Epoch == 1;
        }

        // A boot counter that the others had to correct: there were lives of which this disk knows nothing.
        if (!_isStarted || call.Placement.Epoch != _epoch) (_started, _isFirstLife) = (call.Now, _isFirstLife && !_isStarted);
        (_isStarted, _epoch) = (true, call.Placement.Epoch);

        _left.Clear();
        _left.UnionWith(left);
    }

    /// <summary>A planner asks.</summary>
    public void OnAsk(NodeId planner, MajorityAsk ask)
    {
        Func<AskedLease, LeaseVote> vote = IsAhead(ask.Round) ? static lease => new LeaseVote(lease.Attempt, VoteVerdict.Ahead, 0, 0) : Vote;
        call.Send(planner, new MajorityVotes(ask.Round, [.. ask.Leases.Select(vote)]));
    }

    /// <summary>Forgets what has run out.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _sweepDue) return;
        _sweepDue = call.Now.After(SweepPeriod);
        foreach (var (key, lease) in _leases.ToList())
        {
            if (lease.UntilTicks <= call.Now.Ticks) _leases.Remove(key);
        }

        foreach (var (node, ticks) in _movedTicks.ToList())
        {
            if (call.Now.Since(ticks) > call.Settings.Lease) _movedTicks.Remove(node);
        }
    }

    // The executor would count its lease from a time that has not come.
    private bool IsAhead(ulong round) => new HlcTimestamp(round).PhysicalMs > clock.SharedNow.WallMs + MajorityTiming.SkewMs;

    private LeaseVote Vote(AskedLease asked)
    {
        if (Refuse(asked) is { } refusal) return refusal;
        var attempt = asked.Attempt;
        _leases[(attempt.Workflow, attempt.Task, attempt.Generation)] = (attempt.Token, call.Now.After(call.Settings.Lease));
        return new LeaseVote(attempt, VoteVerdict.Granted, 0, 0);
    }

    private LeaseVote? Refuse(AskedLease asked)
    {
        var attempt = asked.Attempt;
        var cells = store.Find(attempt.Workflow);
        var isVoter = asked.Voters.Contains(call.Self);
        if (!isVoter || IsOtherSubmission(asked, cells) || LeftOut(asked) is not { } leftOut) return new LeaseVote(attempt, VoteVerdict.OtherVoters, 0, 0);
        if (LeftOf(Math.Max(MovedTicks(asked.Voters), StrangersTicks(leftOut))) is > 0 and var settling) return new LeaseVote(attempt, VoteVerdict.Settling, 0, settling);
        if (!IsNewborn(cells) && LeftOf(_started.Ticks) is > 0 and var restarted) return new LeaseVote(attempt, VoteVerdict.Restarted, 0, restarted);
        if (cells is not null && IsOutdated(cells, asked)) return new LeaseVote(attempt, VoteVerdict.Outdated, 0, 0);
        var isNew = !_leases.TryGetValue((attempt.Workflow, attempt.Task, attempt.Generation), out var lease);
        if (isNew) return _leases.Count < LeasesMax ? null : new LeaseVote(attempt, VoteVerdict.Full, 0, 0);
        var isFree = lease.Token == attempt.Token || lease.UntilTicks <= call.Now.Ticks || asked.Ended.Contains(lease.Token);
        return isFree ? null : new LeaseVote(attempt, VoteVerdict.Held, lease.Token, Math.Max(1, (lease.UntilTicks - call.Now.Ticks) / Now.TicksPerMs));
    }

    private static bool IsOtherSubmission(AskedLease asked, WorkflowCells? cells) =>
        cells?.Submission is { } submission && !submission.Voters.SequenceEqual(asked.Voters);

    // The voters that the asker does not count and this node does; null where one of them is a member. Those that left are forgotten in time, by one node sooner than by another, and then count
    // again. They do not vote, so that harms nobody: any two majorities have one in common of those that are left, whoever else is counted.
    private List<NodeId>? LeftOut(AskedLease asked)
    {
        if (CountingOf(call.Placement, asked.Voters) == asked.Counting) return [];
        var gone = asked.Voters.Where(voter => call.Placement.Find(voter) is null or { State: MemberState.Left }).Take(GoneMax + 1).ToList();
        for (var set = 0; gone.Count <= GoneMax && set < 1 << gone.Count; set++)
        {
            var leftOut = gone.Where((_, at) => (set & (1 << at)) != 0).ToList();
            if (NameOf(asked.Voters.Where(voter => !leftOut.Contains(voter))) == asked.Counting) return leftOut;
        }

        return null;
    }

    // One of which this node knows nothing may have left just now.
    private long StrangersTicks(List<NodeId> leftOut)
    {
        var last = long.MinValue;
        foreach (var stranger in leftOut.Where(node => call.Placement.Find(node) is null))
        {
            if (_strangerSince.Count >= StrangersMax) _strangerSince.Clear();
            _strangerSince.TryAdd(stranger, call.Now.Ticks);
            last = Math.Max(last, _strangerSince[stranger]);
        }

        return last;
    }

    private long MovedTicks(IReadOnlyList<NodeId> voters)
    {
        var last = long.MinValue;
        foreach (var voter in voters) last = _movedTicks.TryGetValue(voter, out var ticks) ? Math.Max(last, ticks) : last;
        return last;
    }

    // Milliseconds until a lease has passed since then.
    private long LeftOf(long sinceTicks) =>
        sinceTicks == long.MinValue ? 0 : Math.Max(0, (long)Math.Ceiling((call.Settings.Lease - call.Now.Since(sinceTicks)).TotalMilliseconds));

    // Submitted in this life of the voter, whatever the submitter's clock, or there was no earlier one: none can have voted on it. By the others' clocks: one that
    // is far behind would take everything for newer than its start.
    private bool IsNewborn(WorkflowCells? cells) =>
        _isFirstLife || (clock.IsJudged && cells?.Created.PhysicalMs > StartedMs + MajorityTiming.SkewMs);

    private long StartedMs => clock.SharedNow.WallMs - (long)call.Now.Since(_started.Ticks).TotalMilliseconds;

    private static bool IsOutdated(WorkflowCells cells, AskedLease asked)
    {
        var attempt = asked.Attempt;
        if (cells.StatusOf(attempt.Task) is not { } status) return false;
        if (status.Generation != attempt.Generation) return status.Generation > attempt.Generation;
        if (status.State.IsTerminal() || status.Attempt > attempt.Attempt) return true;
        if (status.Attempt < attempt.Attempt) return false;
        if (status.State is not (TaskState.Claimed or TaskState.Running)) return true;
        var token = ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status).Token;
        return token != attempt.Token && !asked.Ended.Contains(token);
    }
}
