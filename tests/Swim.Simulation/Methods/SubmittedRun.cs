using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Simulation.Methods;

/// <summary>What a client has asked of one run, and was told. A child method shares the submission of its top-level run.</summary>
internal class SubmittedRun(SubmitCommand submit)
{
    public SubmitCommand Submit => submit;

    public WorkflowId Id { get; init; } = submit.Id;

    /// <summary>The run that has called it, and that call. It is null for a top-level run.</summary>
    public (SubmittedRun Run, MadeCall Call)? Parent { get; init; }

    public SubmittedRun Root => Parent?.Run.Root ?? this;

    /// <summary>Is given the client of each child method in its tree, when a worker is first asked for that.</summary>
    public Action<MethodClient>? OnChild { get; set; }

    /// <summary>Called when a worker has begun a poll, so that a signal can race the end of the run.</summary>
    public Action? OnPoll { get; set; }

    /// <summary>False while the submission is repeated.</summary>
    public bool IsAnswered { get; set; }

    public bool IsAcknowledged { get; set; }

    /// <summary>Only a cancel of the open run counts as acknowledged.</summary>
    public List<SentAct> Cancels { get; } = [];

    public List<SentAct> Forces { get; } = [];

    /// <summary>Only a retry that has opened the method again counts as acknowledged.</summary>
    public List<SentAct> Retries { get; } = [];

    /// <summary>True once a forced cancel was sent to it or to a run above it.</summary>
    public bool MayBeForced => Forces.Count > 0 || Parent?.Run.MayBeForced == true;

    /// <summary>True once somebody has asked to undo nothing.</summary>
    public bool MayKeepEffects => Root.Forces.Exists(static force => force.Command is ForceCancelCommand { KeepsEffects: true });

    /// <summary>True once a status or a merge report has shown a fork.</summary>
    public bool HasShownFork { get; set; }

    public bool IsHalted => Status?.BlockedCode == Forks.Code;

    public List<SentEvent> Events { get; } = [];

    /// <summary>The events that it may receive. A run of an entity also receives those that were sent to an earlier run.</summary>
    public virtual IEnumerable<SentEvent> ReceivableEvents => Events;

    /// <summary>The runs whose fork would also affect this one.</summary>
    public virtual IEnumerable<WorkflowId> RunsOfKey => [Id];

    /// <summary>True if further reads are unlikely to show anything new.</summary>
    public virtual bool IsSettled => false;

    /// <summary>True if the last read, which came after the heal, has found no such run.</summary>
    public bool IsMissing { get; set; }

    public WorkflowView? View { get; set; }

    public bool HasEnded => View?.State.IsTerminal() == true;

    /// <summary>The last status that was shown.</summary>
    public RunStatus? Status { get; set; }

    /// <summary>The decisions of its code, as they were read after the end and the heal.</summary>
    public IReadOnlyList<Decision>? Journal { get; set; }

    /// <summary>True if a decision of the planner follows them, which has ended the run.</summary>
    public bool HasEndedWithoutCode { get; set; }

    public override string ToString() => $"{Id} ({(Parent is var (run, call) ? $"{call} of {run}" : submit.Key)})";
}

/// <summary>An event that a client repeats until it is answered.</summary>
internal record SentEvent(string Id, long SentTrueMs)
{
    /// <summary>True once the sender was told that the run has ended.</summary>
    public bool WasTooLate { get; set; }

    /// <summary>True once an operator has asked to discard it.</summary>
    public bool MayBeDiscarded { get; set; }

    /// <summary>True once that request was acknowledged.</summary>
    public bool IsDiscarded { get; set; }

    /// <summary>When it was first acknowledged, since the start and in true time.</summary>
    public (TimeSpan At, long TrueMs)? Acknowledged { get; set; }
}

/// <summary>A cancel or a retry that a client repeats until it is answered.</summary>
internal sealed record SentAct(Command Command, TimeSpan SentAt)
{
    public Reply? Answer { get; set; }

    public TimeSpan? AcknowledgedAt { get; set; }
}
