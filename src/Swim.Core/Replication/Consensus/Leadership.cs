using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// The stages through which a planner, the node that drives a workflow method's run, passes to lead that run's journal. A term (a ballot,
/// in Paxos) gives one planner the right to append entries.
/// </summary>
internal enum LeadershipStage : byte
{
    /// <summary>The planner has no term. It starts one when a quorum is reachable.</summary>
    Waiting,

    /// <summary>The planner has written its term, and is fetching what a quorum has of the run. This is phase 1 of Paxos.</summary>
    Preparing,

    /// <summary>The planner has appended an empty entry after the journal's head, and waits until that entry is committed.</summary>
    Opening,

    /// <summary>The planner may append decisions.</summary>
    Open,
}

/// <summary>
/// The in-memory state of this node's leadership of one workflow method run: its term, its last journal entry, and the votes received.
/// <c>Proposer</c> changes it, and describes the protocol. Everything that needs a quorum's confirmation gets the next serial number, and
/// serials are confirmed in order.
/// </summary>
internal sealed class Leadership(WorkflowCells root)
{
    /// <summary>The top-level cells of the run.</summary>
    public WorkflowCells Root => root;

    public LeadershipStage Stage { get; set; }

    /// <summary>The planner's term. In the <c>Waiting</c> stage, it is the highest term that the planner has seen.</summary>
    public Term Term { get; set; }

    /// <summary>
    /// The <see cref="VoterCatchUp.RingGeneration"/> and the writer ID at the start of the term. A change of either ends the term.
    /// </summary>
    public (int RingGeneration, ulong Writer) TermBasis { get; set; }

    /// <summary>The last entry that the planner has appended in this term, or null.</summary>
    public JournalEntry? Tail { get; set; }

    /// <summary>The serial whose confirmation commits <c>Tail</c>. It is null if there is no uncommitted entry.</summary>
    public long? PendingTailSerial { get; set; }

    /// <summary>The serial of the latest request for confirmation.</summary>
    public long Serial { get; set; }

    /// <summary>The highest serial that a quorum has confirmed. It never exceeds <c>Serial</c>.</summary>
    public long CommittedSerial { get; set; }

    /// <summary>
    /// The latest vote of each other owner in this term, and whether that owner had every entry that was committed on earlier hash rings.
    /// </summary>
    public SortedList<NodeId, (TermVote Vote, bool HasCaughtUp)> Votes { get; } = [];

    /// <summary>
    /// The callers that wait for a confirmation, in the order of their serials. Each callback is invoked once, with true if its serial was
    /// confirmed in time.
    /// </summary>
    public Queue<(long Serial, long UntilTicks, Action<bool> OnDone)> Waiters { get; } = [];

    /// <summary>The time of the latest confirmation, or the time when the run last became busy.</summary>
    public long LastProgressTicks { get; set; }

    /// <summary>The time when the vote requests are sent again.</summary>
    public long NextRetryTicks { get; set; }

    /// <summary>No new term is started before this time, so that two planners don't keep outbidding each other.</summary>
    public long PausedUntilTicks { get; set; } = long.MinValue;

    /// <summary>The ID of the entry in which the method has finished, or 0 if this planner hasn't appended one.</summary>
    public ulong FinalEntryId { get; set; }

    /// <summary>True while the waiters are being notified. A waiter may request another confirmation, which must not recurse.</summary>
    public bool IsNotifying { get; set; }

    /// <summary>True if the term is open and nothing awaits confirmation.</summary>
    public bool IsIdle => Stage == LeadershipStage.Open && CommittedSerial == Serial;

    /// <summary>Gives up the term, and remembers the highest term seen, so that the next term outranks it.</summary>
    public void Resign(Term highest)
    {
        Stage = LeadershipStage.Waiting;
        Term = Term.Max(Term, highest);
        Tail = null;
        PendingTailSerial = null;
        Votes.Clear();
    }
}
