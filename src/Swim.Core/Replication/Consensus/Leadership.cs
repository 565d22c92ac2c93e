using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Agreement;

internal enum LeadershipStage : byte
{
    /// <summary>The planner has no term, and takes one when a quorum can be reached.</summary>
    Waiting,

    /// <summary>It has written its term, and collects what a quorum has of the run.</summary>
    Preparing,

    /// <summary>It has appended an empty entry to the head, and waits until that is firm.</summary>
    Opening,

    /// <summary>It may decide.</summary>
    Open,
}

/// <summary>How far a planner is with its term for one run.</summary>
internal sealed class Leadership(WorkflowCells root)
{
    public WorkflowCells Root => root;

    public LeadershipStage Stage { get; set; }

    /// <summary>Its term. While it is waiting, this is the highest that it has heard of.</summary>
    public Term Term { get; set; }

    /// <summary>The <see cref="CatchUp.RingCount"/> and the writer ID when it took the term. A change of either ends the term.</summary>
    public (int RingCount, ulong Writer) Basis { get; set; }

    /// <summary>Its last entry in this term, or null.</summary>
    public JournalEntry? Tail { get; set; }

    /// <summary>The serial with which that entry becomes firm. It is null once it is.</summary>
    public long? TailSerial { get; set; }

    /// <summary>The serial of the last thing that is to be confirmed.</summary>
    public long Serial { get; set; }

    /// <summary>The serial up to which all is confirmed.</summary>
    public long FirmSerial { get; set; }

    /// <summary>The latest vote of each other owner.</summary>
    public SortedList<NodeId, (TermVote Vote, bool HasCaughtUp)> Votes { get; } = [];

    /// <summary>Each is told once whether its serial has become firm in time.</summary>
    public Queue<(long Serial, long UntilTicks, Action<bool> Then)> Waiters { get; } = [];

    /// <summary>When something was last confirmed, or nothing had to be.</summary>
    public long ProgressTicks { get; set; }

    /// <summary>When it asks again.</summary>
    public long RepeatTicks { get; set; }

    /// <summary>It takes no term before this time, so that two planners do not keep outbidding each other.</summary>
    public long PausedUntilTicks { get; set; } = long.MinValue;

    /// <summary>The ID of the entry in which the method has finished, if this planner has appended one.</summary>
    public ulong FinalEntryId { get; set; }

    /// <summary>True while the waiters are being notified. A waiter may request another confirmation, which must not recurse.</summary>
    public bool IsNotifying { get; set; }

    public bool IsIdle => Stage == LeadershipStage.Open && FirmSerial == Serial;

    public void Resign(Term highest)
    {
        Stage = LeadershipStage.Waiting;
        Term = Term.Max(Term, highest);
        Tail = null;
        TailSerial = null;
        Votes.Clear();
    }
}
