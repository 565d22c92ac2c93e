using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>The kinds of irreversible decision that wait for a quorum check.</summary>
internal enum DecisionKind
{
    /// <summary>Failing a task without a further retry.</summary>
    Failure,

    /// <summary>Timing out a wait or a workflow.</summary>
    Timeout,

    /// <summary>Cancelling a task because of a concurrency limit, or a run because of its schedule's overlap policy.</summary>
    Cancellation,

    /// <summary>Starting the first compensation of a saga.</summary>
    Compensation,

    /// <summary>Starting an <c>on_failure</c> task, or enqueuing the job of a failure handler.</summary>
    FailureHandler,

    /// <summary>Starting an attempt of an <c>at_most_once</c> task.</summary>
    Claim,

    /// <summary>Giving a key to one of the workflows that were submitted with it.</summary>
    Key,

    /// <summary>Recording that a workflow has succeeded. No work waits for this decision.</summary>
    Success,
}

/// <summary>A decision that this node wants to make, with the quorum check that began after it first wanted to.</summary>
internal sealed class HeldDecision(HeldDecisions owner, TaskRef subject, DecisionKind kind, ulong facts) : ICheckWaiter
{
    /// <summary>The task, or the whole workflow if the index is negative.</summary>
    public TaskRef Subject => subject;

    public DecisionKind Kind => kind;

    /// <summary>A hash of what the decision rests on. If that changes, the decision needs another check.</summary>
    public ulong Facts => facts;

    public required long SinceTicks { get; init; }

    /// <summary>The ring on which <see cref="Check"/> began. See <c>QuorumChecker.RingGeneration</c>.</summary>
    public required int RingGeneration { get; init; }

    public QuorumCheck Check { get; set; } = null!;

    /// <summary>False once the decision has been replaced or dropped.</summary>
    public bool IsWaiting { get; set; } = true;

    public bool HasPassed => Check.PassedTicks is not null;

    /// <summary>True if the check has passed, but a tie between proposals for a key waits for the remaining members.</summary>
    public bool AwaitsAllMembers { get; set; }

    /// <summary>When another attempt of the task was last reported as running. Only a failure uses it.</summary>
    public long LastHeartbeatTicks { get; set; } = long.MinValue;

    /// <summary>When the first of a failure's checks passed, or null if none has.</summary>
    public long? FirstPassedTicks { get; set; }

    public void OnCheckAdvanced() => owner.Wake(this);
}
