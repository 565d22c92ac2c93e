using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>The state of a step, as the workflow method has seen it.</summary>
internal enum StepState : byte
{
    Open,

    /// <summary>The method has received the step's result, its event or its deadline.</summary>
    Succeeded,

    /// <summary>The method has received the step's failure.</summary>
    Failed,

    /// <summary>The method has cancelled the step, or has finished without waiting for it.</summary>
    Stopped,
}

/// <summary>
/// A call, a wait or a message that a workflow method has started. The <c>Journal</c> creates and updates steps as it applies decisions.
/// Arguments and results aren't kept here, but are read from the journal's cells when needed.
/// </summary>
internal sealed class Step(DecisionCommand command, JournalEntry openedBy, int commandIndex)
{
    public int Number { get; } = command.Step;

    /// <summary>The tool of a call, the event name of a wait, or the description of a message. It is empty for a delay.</summary>
    public string Name { get; } = command.Name;

    /// <summary>The location in the method's source code, such as <c>Shop.cs:17</c>, or an empty string.</summary>
    public string Source { get; } = command.Source;

    /// <summary>The time at which a wait ends at the latest, in Unix milliseconds, or 0 if there is no deadline.</summary>
    public long DeadlineMs { get; } = command.Kind == CommandKind.Wait ? command.DeadlineMs : 0;

    /// <inheritdoc cref="DecisionCommand.IsApproval"/>
    public bool? IsApproval { get; } = command.IsApproval;

    /// <inheritdoc cref="DecisionCommand.IsPoll"/>
    public bool IsPoll { get; } = command.IsPoll;

    /// <summary>The journal entry whose decision started the step.</summary>
    public JournalEntry OpenedBy => openedBy;

    /// <summary>The position of the step's command within that decision.</summary>
    public int CommandIndex => commandIndex;

    /// <inheritdoc cref="DecisionCommand.WaitsForStop"/>
    public bool WaitsForStop { get; } = command.WaitsForStop;

    /// <inheritdoc cref="DecisionCommand.CleansUpInBackground"/>
    public bool CleansUpInBackground { get; } = command.CleansUpInBackground;

    /// <inheritdoc cref="DecisionCommand.Delegated"/>
    public IReadOnlyList<string> Delegated { get; } = command.Delegated;

    /// <summary>The child workflow that runs a call. Null for any other step.</summary>
    public WorkflowId? Child { get; init; }

    /// <summary>True for a step that signals, asks or starts another workflow.</summary>
    public bool IsMessage { get; } = command is { Kind: not CommandKind.Wait, Outgoing: not null };

    /// <summary>For a message, a hash of its recipient. Messages with the same hash are delivered in order.</summary>
    public ulong RecipientHash { get; init; }

    /// <summary>The error of the last try to deliver the message, or null. Only the planner has it, and it isn't stored.</summary>
    public TaskFailure? DeliveryError { get; set; }

    /// <inheritdoc cref="DecisionCommand.RequestStep"/>
    public int RequestStep { get; } = command.RequestStep;

    /// <summary>
    /// For a wait, the calls that roll back with its request. For such a call, the same object. It is null for any other step.
    /// </summary>
    public RequestScope? Scope { get; set; }

    /// <summary>The value from which the event ID of a message, or the idempotency keys in a call's child workflow, are derived.</summary>
    public ulong Key { get; init; }

    /// <summary>The generation of the run in which the call was made.</summary>
    public int Generation { get; init; }

    /// <summary>
    /// The generation that the call's child had when the run was retried manually, or null. As long as the child is still in that
    /// generation, the retry hasn't reached it, and it has yet to be reopened.
    /// </summary>
    public int? ReopenedAfter { get; set; }

    /// <summary>The number of the journal entry that closed the step, or 0 while the step is open.</summary>
    public int ClosedIn { get; set; }

    public StepState State { get; set; }

    /// <summary>The journal entry in which the method received the call's result, and the fingerprint of that result.</summary>
    public (JournalEntry Entry, ulong Hash)? Result { get; set; }

    /// <summary>True for a wait to which an event was delivered, whether the method accepted or discarded it.</summary>
    public bool HasEvent { get; set; }

    /// <summary>The hash of that event's ID.</summary>
    public ulong EventIdHash { get; set; }

    /// <summary>The number of the journal entry that contains the reply to the wait's event, or 0.</summary>
    public int ReplyEntry { get; set; }

    /// <summary>True if that reply is an error.</summary>
    public bool HasErrorReply { get; set; }

    /// <summary>True once this node has reported that the call waits too long for a cleanup. It isn't stored.</summary>
    public bool IsLongWaitReported { get; set; }

    /// <summary>True for a call whose result the method has received after it lost a race, and has returned without using.</summary>
    public bool IsUnused { get; set; }

    /// <summary>True for a call that has lost a race, and of which the worker couldn't tell whether the method has used it.</summary>
    public bool MayBeUnused { get; set; }

    /// <summary>True if the call has timed out or was lost, so that its failure isn't the handler's answer.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>True if the method has gone on without the step's result, so that it doesn't rely on the step's effect.</summary>
    public bool IsAbandoned => State is StepState.Stopped or StepState.Failed || IsUnused;

    /// <summary>True for a call that failed, and for a request that got an error reply.</summary>
    public bool IsShownAsFailed => State == StepState.Failed || HasErrorReply;

    public bool IsWait => Child is null && !IsMessage;

    public bool AwaitsEvent => IsWait && Name.Length > 0;

    public StepView View => new(Number, Name, Child, DeadlineMs, Source) { IsMessage = IsMessage };
}
