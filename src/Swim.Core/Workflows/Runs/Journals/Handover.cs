using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>The stages in which a planner hands a workflow method's run over to its successor, in order.</summary>
internal enum HandoverStage : byte
{
    /// <summary>The planner writes the successor and copies the unreceived signals to it. A quorum then confirms those writes.</summary>
    Copying,

    /// <summary>The planner writes the links to the successor. A quorum then confirms those writes.</summary>
    Linking,

    /// <summary>The old run may finish. It must not finish earlier, because no planner would then rewrite a lost link.</summary>
    Done,
}

/// <summary>
/// A planner's progress in handing a workflow method's run over to its successor, after the method has continued as a new run. The progress
/// is only kept in memory, so each new term (a planner's period of leadership for the run) starts from the beginning.
/// </summary>
internal sealed class Handover(Term term, EventInbox inbox)
{
    public Term Term => term;

    public HandoverStage Stage { get; set; }

    /// <summary>The keys of the signals that remain to be copied, ordered by their timestamp, which is part <c>C</c> of the key.</summary>
    public Queue<Subkey> Uncopied { get; } = new(inbox.Unreceived.Select(static cell => cell.Key.Subkey).OrderBy(static key => key.C));

    /// <summary>The hash of all signals that are copied in this term.</summary>
    public ulong SignalsHash { get; } = inbox.UnreceivedHash;

    /// <summary>True once the successor has been given the event IDs that it must remember.</summary>
    public bool HasCopiedEventIds { get; set; }

    /// <summary>True while a quorum confirmation or a read of history files is in progress.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>The number of reads of history files that have failed.</summary>
    public int FailedReads { get; set; }
}
