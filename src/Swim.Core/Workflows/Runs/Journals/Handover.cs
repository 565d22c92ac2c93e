using Swim.Core.Cells;
using Swim.Core.Cells.Journals;

namespace Swim.Core.Runs.Journals;

internal enum HandoverStage : byte
{
    /// <summary>The planner writes the successor and copies the signals, and then has a quorum confirm them.</summary>
    Copying,

    /// <summary>The planner writes the links to the successor, and then has a quorum confirm them.</summary>
    Linking,

    /// <summary>The old run may finish. Nobody would write a lost link after that.</summary>
    Done,
}

/// <summary>A planner's progress in handing a run over to its successor. Each term starts from the beginning.</summary>
internal sealed class Handover(Term term, EventInbox inbox)
{
    public Term Term => term;

    public HandoverStage Stage { get; set; }

    /// <summary>The keys of the signals that are still to be copied, oldest first.</summary>
    public Queue<Subkey> Uncopied { get; } = new(inbox.Unreceived.Select(static cell => cell.Key.Subkey).OrderBy(static key => key.C));

    /// <summary>Identifies all signals that are copied in this term.</summary>
    public ulong SignalsHash { get; } = inbox.UnreceivedHash;

    /// <summary>True while a confirmation or a read of history files is in progress.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>How many reads of history files have failed.</summary>
    public int FailedReads { get; set; }
}
