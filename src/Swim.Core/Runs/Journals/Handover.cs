using Swim.Core.Cells;
using Swim.Core.Cells.Journals;

namespace Swim.Core.Runs.Journals;

/// <summary>A planner's progress in passing a run's signals to its successor. Each term starts from the beginning.</summary>
internal sealed class Handover(Term term, EventInbox inbox)
{
    public Term Term => term;

    /// <summary>The keys of the signals that are still to be copied, oldest first.</summary>
    public Queue<Subkey> Uncopied { get; } = new(inbox.Unreceived.Select(static cell => cell.Key.Subkey).OrderBy(static key => key.C));

    /// <summary>Identifies all signals that are copied in this term.</summary>
    public ulong SignalsHash { get; } = inbox.UnreceivedHash;

    /// <summary>True while a confirmation or a read of history files is in progress.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>True once a quorum has the successor and all copies.</summary>
    public bool IsConfirmed { get; set; }

    /// <summary>True if a history file could not be read. The chain then continues without it.</summary>
    public bool IsHistoryUnreadable { get; set; }
}
