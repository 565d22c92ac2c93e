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
/// The voter's side of claims with <c>consistency: majority</c>. For one lease after granting a token, it rejects every other token for the
/// same task and generation, unless the planner knows that the granted one has ended. Leases are timed by the monotonic clock. Votes are
/// only in memory, so after a restart the voter rejects for one lease anything that it may have voted on before. That also covers a lost
/// disk or an old backup. <c>MajorityClaimCoordinator</c> describes the protocol.
/// </summary>
internal sealed class MajorityVoter(ReplicaCall call, CellStore store, ClockMonitor clock)
{
    /// <summary>The maximum number of leases in memory. Further claims are rejected.</summary>
    public const int LeasesMax = 100_000;

    // If more voters than this are absent, this node and the planner must agree exactly on which voters count.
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

    /// <summary>Returns a hash of the voters that count, which are all that haven't left the cluster.</summary>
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

    /// <summary>Records which members have left or come back, and when this node learned of it.</summary>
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

        // If the other members had to correct this node's epoch, it has run before without this disk knowing, so the change counts as a
        // restart.
        if (!_isStarted || call.Placement.Epoch != _epoch) (_started, _isFirstLife) = (call.Now, _isFirstLife && !_isStarted);
        (_isStarted, _epoch) = (true, call.Placement.Epoch);

        _left.Clear();
        _left.UnionWith(left);
    }

    /// <summary>Votes on each lease in a planner's request, and sends the reply.</summary>
    public void OnAsk(NodeId planner, MajorityAsk ask)
    {
        Func<AskedLease, LeaseVote> vote = IsAhead(ask.Round) ? static lease => new LeaseVote(lease.Attempt, VoteVerdict.Ahead, 0, 0) : Vote;
        call.Send(planner, new MajorityVotes(ask.Round, [.. ask.Leases.Select(vote)]));
    }

    /// <summary>Removes the leases and membership changes that have expired.</summary>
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

    // The executor would count its lease from a time in the future, and so could outlast this voter's lease.
    private bool IsAhead(ulong round) => new HlcTimestamp(round).PhysicalMs > clock.SharedNow.WallMs + MajorityTiming.SkewMs;

    private LeaseVote Vote(AskedLease asked)
    {
        if (Refuse(asked) is { } refusal) return refusal;
        var attempt = asked.Attempt;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !_leases.TryGetValue((attempt.Workflow, attempt.Task, attempt.Generation), out var held) || held.Token == attempt.Token || held.UntilTicks <= call.Now.Ticks || asked.Ended.Contains(held.Token),
                "a voter grants one live lease for each task and generation");
        }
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

    // Returns the voters that the planner doesn't count, or an empty list if it counts the same voters as this node. Returns null if one of
    // them is still a member. Nodes drop departed members from their lists at different times, and then count them again. That is safe
    // because departed voters don't vote: any two majorities still share one of the remaining voters. The planner sends only a hash, so
    // each subset of the absent voters is tried.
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

    // A voter that this node doesn't know may have left just now, so its wait starts when this node first hears of it.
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

    // Returns the milliseconds until one lease has passed since the given time.
    private long LeftOf(long sinceTicks) =>
        sinceTicks == long.MinValue ? 0 : Math.Max(0, (long)Math.Ceiling((call.Settings.Lease - call.Now.Since(sinceTicks)).TotalMilliseconds));

    // Returns true if the node has never run before, or the workflow was submitted after it started, allowing for clock skew. The start is
    // measured by the other nodes' clocks, because with a slow local clock every workflow would appear newer.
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
