using Swim.Core.Cells.Journals;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Journals;

internal enum StepState : byte
{
    Open,

    /// <summary>The method was told its result, its event or its deadline.</summary>
    Succeeded,

    /// <summary>The method was told its failure.</summary>
    Failed,

    /// <summary>The method has cancelled it, or has ended without it.</summary>
    Stopped,
}

/// <summary>A call or a wait of a workflow method. Its values stay in the cells.</summary>
internal sealed class Step(DecisionCommand command, JournalEntry openedBy, int commandIndex)
{
    public int Number { get; } = command.Step;

    /// <summary>The tool of a call, or the event of a wait. It is empty for a delay.</summary>
    public string Name { get; } = command.Name;

    public string Source { get; } = command.Source;

    /// <summary>When a wait ends at the latest, or 0.</summary>
    public long DeadlineMs { get; } = command.Kind == CommandKind.Wait ? command.DeadlineMs : 0;

    /// <inheritdoc cref="DecisionCommand.IsApproval"/>
    public bool? IsApproval { get; } = command.IsApproval;

    /// <inheritdoc cref="DecisionCommand.IsPoll"/>
    public bool IsPoll { get; } = command.IsPoll;

    public JournalEntry OpenedBy => openedBy;

    public int CommandIndex => commandIndex;

    /// <inheritdoc cref="DecisionCommand.WaitsForStop"/>
    public bool WaitsForStop { get; } = command.WaitsForStop;

    /// <summary>The workflow that runs a call. It is null for a wait.</summary>
    public WorkflowId? Child { get; init; }

    /// <summary>The idempotency keys of its child are made from this.</summary>
    public ulong Key { get; init; }

    /// <summary>The generation of the run in which the call was made.</summary>
    public int Generation { get; init; }

    /// <summary>A retry by hand wants its child to begin again, while that is in this generation.</summary>
    public int? ReopenedAfter { get; set; }

    /// <summary>The number of the entry that has closed it, or 0.</summary>
    public int ClosedIn { get; set; }

    public StepState State { get; set; }

    /// <summary>The entry in which the method has received the result of a call, and the fingerprint of that result.</summary>
    public (JournalEntry Entry, ulong Hash)? Result { get; set; }

    /// <summary>True for a wait that was given an event, whether it has received or discarded that.</summary>
    public bool HasEvent { get; set; }

    /// <summary>The number of the entry that has the reply to its event, or 0.</summary>
    public int RepliedIn { get; set; }

    /// <summary>True if that reply is an error.</summary>
    public bool HasErrorReply { get; set; }

    /// <summary>True for a call that failed, and for a request that got an error.</summary>
    public bool IsShownAsFailed => State == StepState.Failed || HasErrorReply;

    public bool AwaitsEvent => Child is null && Name.Length > 0;

    public StepView View => new(Number, Name, Child, DeadlineMs, Source);
}
