using Swim.Core.Contract;
using Swim.Core.Planning.Majority;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>Run this attempt. Sent again until the executor shows it in a heartbeat or answers with its end.</summary>
/// <param name="Attempt">Which one.</param>
/// <param name="PlannerEpoch">The boot counter of the sender.</param>
/// <param name="ExecutorEpoch">The boot counter of the receiver that the claim names; another one hands it back.</param>
/// <param name="CreditsUsed">The sender's count of used credits, this one included.</param>
/// <param name="Tool">The tool's name.</param>
/// <param name="Arguments">A JSON object in UTF-8, references resolved.</param>
/// <param name="Timeout">How long the attempt may run.</param>
public sealed record Dispatch(
    AttemptId Attempt, ulong PlannerEpoch, ulong ExecutorEpoch, long CreditsUsed, string Tool, ReadOnlyMemory<byte> Arguments, TimeSpan Timeout) : PeerMessage
{
    /// <summary>The task's name within its workflow, for people: executors need not hold the definition.</summary>
    public string TaskName { get; init; } = "";

    /// <summary>Null where the attempt's ID says all.</summary>
    public CallTerms? Call { get; init; }

    /// <summary>The same for all attempts that are to have one effect.</summary>
    public ulong IdempotencyKey => Call?.IdempotencyKey ?? Attempt.IdempotencyKey;

    /// <summary>Stop it by then, by the receiver's wall clock, unless <see cref="LeaseExtended"/> says otherwise; 0 where it may run as long as it likes.</summary>
    public long LeaseUntilUnixMs { get; init; }

    /// <summary>True for an HTTP task whose submitter had the grant <c>http:private</c>.</summary>
    public bool HasPrivateHttp { get; init; }

    /// <summary>What a worker needs besides; null for a tool of the node. With it, a timeout of zero is the handler's.</summary>
    public WorkerTerms? ForWorker { get; init; }

    /// <summary>Its priority, where a task of a higher one may stop it; else null.</summary>
    public Priority? Preemptible { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>Stop this attempt; its end is reported as usual, as stopped where it was not known.</summary>
public sealed record StopAttempt(AttemptId Attempt) : PeerMessage
{
    /// <summary>
    /// The epoch in which the executor was given the attempt, or 0 if the sender doesn't wait for an answer. An executor that has restarted
    /// since then doesn't report an unknown attempt as stopped, because a worker may still be running it.
    /// </summary>
    internal ulong ExecutorEpoch { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>The executor has no slot or another epoch: the attempt was not started.</summary>
public sealed record AttemptHandedBack(AttemptId Attempt) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The attempts that run on the sender and belong to buckets the receiver plans.</summary>
public sealed record AttemptsRunning(ulong ExecutorEpoch, IReadOnlyList<AttemptId> Attempts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>An attempt ended. Sent again until an owner has committed it.</summary>
public sealed record AttemptEnded(AttemptId Attempt, AttemptOutcome Outcome) : PeerMessage
{
    internal override bool JoinsTurn => true;

    /// <summary>The log and checkpoint that no owner has stored yet; null for none.</summary>
    public AttemptNotes? Notes { get; init; }

    /// <summary>True where a worker said that it ended. One that its node gave up may still run.</summary>
    public bool IsFromWorker { get; init; }

    /// <summary>How many attempts the handler allows where the document does not say; 0 where neither does.</summary>
    public int HandlerAttempts { get; init; }

    /// <summary>Where its node gave it up because its worker was lost: the ID of that worker. Else empty.</summary>
    public string LostWorker { get; init; } = "";

    /// <summary>
    /// True for what a handler has said after its attempt was given up. It counts only for the attempt's undo, and is sent only to nodes
    /// of <see cref="LanguageLevel.OfLongOperation"/>.
    /// </summary>
    internal bool IsLate { get; init; }

    /// <summary>True where it says no more than the first release reads.</summary>
    internal bool IsPlain => Notes is null && !IsFromWorker && HandlerAttempts == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The end of the attempt is on an owner's disk (or can never matter): forget it.</summary>
public sealed record AttemptEndedAck(AttemptId Attempt) : PeerMessage
{
    /// <summary>True where the task has an undo, so what its handler still says is wanted as <see cref="AttemptEnded.IsLate"/>.</summary>
    internal bool AwaitsHandler { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
