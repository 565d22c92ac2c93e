using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Counts the votes for one attempt's lease in a workflow with <c>consistency: majority</c>. The voters are the workflow's owners at its
/// submission, and the attempt may run only while it has the lease. The first round acquires the lease, and each later round renews it. A
/// round is won when most of the counted voters have granted the lease.
/// </summary>
internal sealed class MajorityBallot(AttemptId attempt, IReadOnlyList<NodeId> voters, PlacementView placement)
{
    private readonly SortedSet<NodeId> _granted = [];
    private readonly SortedDictionary<NodeId, (LeaseVote Vote, long Ticks)> _rejected = [];

    /// <summary>The attempt whose lease is voted on.</summary>
    public AttemptId Attempt => attempt;

    /// <summary>The voters that count, which are all that haven't left the cluster.</summary>
    public IReadOnlyList<NodeId> Counted { get; private set; } = CountedOf(voters, placement);

    /// <summary>The timestamp that identifies the current round. Replies must repeat it.</summary>
    public ulong Round { get; private set; }

    /// <summary>When the current round began.</summary>
    public long RequestedTicks { get; private set; }

    /// <summary>The voters that have granted the lease in this round.</summary>
    public IReadOnlyCollection<NodeId> Granted => _granted;

    /// <summary>The voters that have rejected the lease in this round, each with its vote and the time at which that arrived.</summary>
    public IReadOnlyDictionary<NodeId, (LeaseVote Vote, long Ticks)> Rejected => _rejected;

    /// <summary>The number of votes that make a majority.</summary>
    public int Needed => NeededOf(Counted.Count);

    /// <summary>True if the current round is won.</summary>
    public bool IsWon => Counted.Count > 0 && _granted.Count >= Needed;

    /// <summary>True if so many voters have rejected the lease that the round can't be won.</summary>
    public bool IsLost => Counted.Count - _rejected.Count < Needed;

    /// <summary>Returns the size of a majority among the given number of voters.</summary>
    public static int NeededOf(int counted) => (counted / 2) + 1;

    /// <summary>Returns the voters that haven't left the cluster.</summary>
    public static NodeId[] CountedOf(IReadOnlyList<NodeId> voters, PlacementView placement) =>
        [.. voters.Where(voter => !placement.HasLeft(voter))];

    /// <summary>Begins a new round, and discards the earlier votes.</summary>
    public void Begin(ulong round, PlacementView placement, long ticks)
    {
        (Round, RequestedTicks) = (round, ticks);
        Counted = CountedOf(voters, placement);
        _granted.Clear();
        _rejected.Clear();
    }

    /// <summary>
    /// Creates the request to send to each voter in <see cref="Counted"/>. <c>ended</c> has the tokens of earlier attempts that are known
    /// to have stopped.
    /// </summary>
    public AskedLease CreateRequest(PlacementView placement, IReadOnlyList<ulong> ended) =>
        // `CountingOf` is a hash of the voters that `CountedOf` returns.
        new(attempt, ended, voters, MajorityVoter.CountingOf(placement, voters));

    /// <summary>Records a vote. Returns true only for the vote that wins the round.</summary>
    public bool RecordVote(NodeId from, ulong round, LeaseVote vote, long ticks)
    {
        if (round != Round || !Counted.Contains(from)) return false;
        var wasWon = IsWon;
        if (vote.Verdict == VoteVerdict.Granted) _granted.Add(from);
        else _rejected[from] = (vote, ticks);
        return IsWon && !wasWon;
    }
}
