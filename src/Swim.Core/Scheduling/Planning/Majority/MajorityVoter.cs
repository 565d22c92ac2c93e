using System.Buffers.Binary;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The voter's side of claims with <c>consistency: majority</c>. For one lease after granting a token, it rejects every other token for the
/// same task and generation, unless the planner knows that the granted one has ended. Leases are timed by the monotonic clock. Votes are
/// only in memory, so after a restart the voter rejects for one lease anything that it may have voted on before. That also covers a lost
/// disk or an old backup. <c>MajorityClaimCoordinator</c> describes the protocol.
/// </summary>
internal sealed class MajorityVoter(TurnContext turn, CellStore store, ClockMonitor clock)
{
    /// <summary>The maximum number of leases in memory. Further claims are rejected.</summary>
    public const int LeasesMax = 100_000;

    // If more voters than this are absent, this node and the planner must agree exactly on which voters count.
    private const int DepartedVotersMax = 8;
    private const int UnknownNodesMax = 10_000;

    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(1);
    private readonly SortedDictionary<(WorkflowId Workflow, int Task, int Generation), (ulong Token, long UntilTicks)> _leases = [];

    // When this node learned that each member had left or come back. An entry is kept for one lease.
    private readonly SortedDictionary<NodeId, long> _membershipChangeTicks = [];
    private readonly SortedSet<NodeId> _departed = [];

    // When this node first heard of each voter that isn't in its member list.
    private readonly SortedDictionary<NodeId, long> _unknownSinceTicks = [];
    private Now _started;
    private bool _isStarted;

    // True if this node has never run before, so it can't have forgotten any vote.
    private bool _isFirstStart;
    private ulong _epoch;
    private long _nextSweepTicks;

    /// <summary>Returns a hash of the voters that count, which are all that haven't left the cluster.</summary>
    public static ulong CountingOf(PlacementView placement, IReadOnlyList<NodeId> voters) =>
        HashOf(MajorityBallot.CountedOf(voters, placement));

    private static ulong HashOf(IEnumerable<NodeId> counted)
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
    public void OnPlacementChanged()
    {
        var departed = turn.Placement.LeftMembers.ToList();
        if (_isStarted)
        {
            foreach (var node in departed.Where(node => !_departed.Contains(node))
                .Concat(_departed.Where(node => !turn.Placement.HasLeft(node))))
                _membershipChangeTicks[node] = turn.Now.Ticks;
        }
        else
        {
            // A new node has no writer ID yet, an undamaged store, and its first epoch.
            _isFirstStart = store.Writer == 0 && !store.IsDamaged && turn.Placement.Epoch == 1;
        }

        // If the other members had to correct this node's epoch, it has run before without this disk knowing, so the change counts as a
        // restart.
        if (!_isStarted || turn.Placement.Epoch != _epoch) (_started, _isFirstStart) = (turn.Now, _isFirstStart && !_isStarted);
        (_isStarted, _epoch) = (true, turn.Placement.Epoch);

        _departed.Clear();
        _departed.UnionWith(departed);
    }

    /// <summary>Votes on each lease in a planner's request, and sends the reply.</summary>
    public void OnRequest(NodeId planner, MajorityAsk request)
    {
        Func<AskedLease, LeaseVote> vote = IsAhead(request.Round)
            ? static lease => new LeaseVote(lease.Attempt, VoteVerdict.Ahead, 0, 0)
            : Vote;
        turn.Send(planner, new MajorityVotes(request.Round, [.. request.Leases.Select(vote)]));
    }

    /// <summary>Removes the leases and membership changes that have expired.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextSweepTicks) return;
        _nextSweepTicks = turn.Now.After(SweepPeriod);
        foreach (var (key, lease) in _leases.ToList())
        {
            if (lease.UntilTicks <= turn.Now.Ticks) _leases.Remove(key);
        }

        foreach (var (node, ticks) in _membershipChangeTicks.ToList())
        {
            if (turn.Now.Since(ticks) > turn.Settings.Lease) _membershipChangeTicks.Remove(node);
        }
    }

    // The executor would count its lease from a time in the future, and so could outlast this voter's lease.
    private bool IsAhead(ulong round) => new HlcTimestamp(round).PhysicalMs > clock.ClusterNow.WallMs + MajorityTiming.SkewMs;

    private LeaseVote Vote(AskedLease request)
    {
        if (FindRejection(request) is { } rejection) return rejection;
        var attempt = request.Attempt;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !_leases.TryGetValue((attempt.Workflow, attempt.Task, attempt.Generation), out var held) || held.Token == attempt.Token
                    || held.UntilTicks <= turn.Now.Ticks || request.Ended.Contains(held.Token),
                "a voter grants one live lease for each task and generation");
        }

        _leases[(attempt.Workflow, attempt.Task, attempt.Generation)] = (attempt.Token, turn.Now.After(turn.Settings.Lease));
        return new LeaseVote(attempt, VoteVerdict.Granted, 0, 0);
    }

    private LeaseVote? FindRejection(AskedLease request)
    {
        var attempt = request.Attempt;
        var cells = store.Find(attempt.Workflow);
        var isVoter = request.Voters.Contains(turn.Self);
        if (!isVoter || IsOtherSubmission(request, cells) || FindUncountedVoters(request) is not { } uncounted)
            return new LeaseVote(attempt, VoteVerdict.OtherVoters, 0, 0);
        var unknownSinceTicks = RecordUnknownVoters(uncounted);
        if (RemainingLeaseMs(Math.Max(LatestChangeTicks(request.Voters), unknownSinceTicks)) is > 0 and var settlingMs)
            return new LeaseVote(attempt, VoteVerdict.Settling, 0, settlingMs);
        if (!CannotHaveVotedBefore(cells) && RemainingLeaseMs(_started.Ticks) is > 0 and var restartedMs)
            return new LeaseVote(attempt, VoteVerdict.Restarted, 0, restartedMs);
        if (cells is not null && IsOutdated(cells, request)) return new LeaseVote(attempt, VoteVerdict.Outdated, 0, 0);
        var isNew = !_leases.TryGetValue((attempt.Workflow, attempt.Task, attempt.Generation), out var lease);
        if (isNew) return _leases.Count < LeasesMax ? null : new LeaseVote(attempt, VoteVerdict.Full, 0, 0);
        var isFree = lease.Token == attempt.Token || lease.UntilTicks <= turn.Now.Ticks || request.Ended.Contains(lease.Token);
        return isFree
            ? null
            : new LeaseVote(attempt, VoteVerdict.Held, lease.Token, Math.Max(1, (lease.UntilTicks - turn.Now.Ticks) / Now.TicksPerMs));
    }

    private static bool IsOtherSubmission(AskedLease request, WorkflowCells? cells) =>
        cells?.Submission is { } submission && !submission.Voters.SequenceEqual(request.Voters);

    // Returns the voters that the planner doesn't count, or an empty list if it counts the same voters as this node. Returns null if one of
    // them is still a member. Nodes drop departed members from their lists at different times, and then count them again. That is safe
    // because departed voters don't vote: any two majorities still share one of the remaining voters. The planner sends only a hash, so
    // each subset of the absent voters is tried.
    private List<NodeId>? FindUncountedVoters(AskedLease request)
    {
        if (CountingOf(turn.Placement, request.Voters) == request.Counting) return [];
        var absent = request.Voters.Where(voter => turn.Placement.Find(voter) is null or { State: MemberState.Left })
            .Take(DepartedVotersMax + 1).ToList();
        for (var subset = 0; absent.Count <= DepartedVotersMax && subset < 1 << absent.Count; subset++)
        {
            var uncounted = absent.Where((_, index) => (subset & (1 << index)) != 0).ToList();
            if (HashOf(request.Voters.Where(voter => !uncounted.Contains(voter))) == request.Counting) return uncounted;
        }

        return null;
    }

    // A voter that this node doesn't know may have left just now, so its wait starts when this node first hears of it. Returns the
    // latest of those times.
    private long RecordUnknownVoters(List<NodeId> uncounted)
    {
        var last = long.MinValue;
        foreach (var unknown in uncounted.Where(node => turn.Placement.Find(node) is null))
        {
            if (_unknownSinceTicks.Count >= UnknownNodesMax) _unknownSinceTicks.Clear();
            _unknownSinceTicks.TryAdd(unknown, turn.Now.Ticks);
            last = Math.Max(last, _unknownSinceTicks[unknown]);
        }

        return last;
    }

    private long LatestChangeTicks(IReadOnlyList<NodeId> voters)
    {
        var last = long.MinValue;
        foreach (var voter in voters) last = _membershipChangeTicks.TryGetValue(voter, out var ticks) ? Math.Max(last, ticks) : last;
        return last;
    }

    // Returns the milliseconds until one lease has passed since the given time.
    private long RemainingLeaseMs(long sinceTicks) =>
        sinceTicks == long.MinValue
            ? 0
            : Math.Max(0, (long)Math.Ceiling((turn.Settings.Lease - turn.Now.Since(sinceTicks)).TotalMilliseconds));

    // Returns true if the node has never run before, or the workflow was submitted after it started, allowing for clock skew. The start is
    // measured by the other nodes' clocks, because with a slow local clock every workflow would appear newer.
    private bool CannotHaveVotedBefore(WorkflowCells? cells) =>
        _isFirstStart || (clock.IsEvaluated && cells?.Created.PhysicalMs > StartedMs + MajorityTiming.SkewMs);

    private long StartedMs => clock.ClusterNow.WallMs - (long)turn.Now.Since(_started.Ticks).TotalMilliseconds;

    private static bool IsOutdated(WorkflowCells cells, AskedLease request)
    {
        var attempt = request.Attempt;
        if (cells.StatusOf(attempt.Task) is not { } status) return false;
        if (status.Generation != attempt.Generation) return status.Generation > attempt.Generation;
        if (status.State.IsTerminal() || status.Attempt > attempt.Attempt) return true;
        if (status.Attempt < attempt.Attempt) return false;
        if (status.State is not (TaskState.Claimed or TaskState.Running)) return true;
        var token = ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status).Token;
        return token != attempt.Token && !request.Ended.Contains(token);
    }
}
