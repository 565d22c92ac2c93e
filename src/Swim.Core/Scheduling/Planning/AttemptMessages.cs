using Swim.Core.Contract;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tells an executor to run an attempt. The planner resends it until the executor lists the attempt in a heartbeat or reports its outcome.
/// </summary>
/// <param name="Attempt">The attempt to run.</param>
/// <param name="PlannerEpoch">The sender's epoch, which increases each time that node starts.</param>
/// <param name="ExecutorEpoch">
/// The receiver's epoch according to the claim. An executor with a different epoch doesn't start the attempt.
/// </param>
/// <param name="CreditsUsed">
/// The total number of this executor's credits that the sender has used, including the credit for this attempt.
/// </param>
/// <param name="Tool">The tool's name.</param>
/// <param name="Arguments">A JSON object in UTF-8, with all references resolved.</param>
/// <param name="Timeout">How long the attempt may run.</param>
internal sealed record Dispatch(
    AttemptId Attempt, ulong PlannerEpoch, ulong ExecutorEpoch, long CreditsUsed, string Tool, ReadOnlyMemory<byte> Arguments,
    TimeSpan Timeout) : PeerMessage
{
    /// <summary>The task's name within its workflow, for display. Executors may not have the workflow's definition.</summary>
    public string TaskName { get; init; } = "";

    /// <summary>
    /// The idempotency key and the information needed to resolve secrets. It is null if the key follows from the attempt's ID and there are
    /// no secrets.
    /// </summary>
    public CallTerms? Call { get; init; }

    /// <summary>The key that is shared by all attempts that must have only one effect between them.</summary>
    public ulong IdempotencyKey => Call?.IdempotencyKey ?? Attempt.IdempotencyKey;

    /// <summary>
    /// The time, by the receiver's wall clock, at which the attempt must be stopped unless <see cref="LeaseExtended"/> arrives. It is 0 if
    /// the attempt has no lease.
    /// </summary>
    public long LeaseUntilUnixMs { get; init; }

    /// <summary>True if the executor must never start the attempt again, however late the dispatch is repeated.</summary>
    internal bool RunsAtMostOnce { get; init; }

    /// <summary>True for an HTTP task whose submitter had the grant <c>http:private</c>.</summary>
    public bool HasPrivateHttp { get; init; }

    /// <summary>
    /// The additional options for a task that runs on a worker, or null for a built-in tool. If it is set, a timeout of zero selects the
    /// handler's own timeout.
    /// </summary>
    public WorkerTerms? ForWorker { get; init; }

    /// <summary>The attempt's priority if a task with a higher priority may preempt it, or null if it can't be preempted.</summary>
    public Priority? Preemptible { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>
/// Tells an executor to stop an attempt. The executor reports the outcome as usual, and reports an unknown attempt as stopped.
/// </summary>
internal sealed record StopAttempt(AttemptId Attempt) : PeerMessage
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

/// <summary>Tells the planner that the executor did not start a dispatched attempt, for example because it had no free slot.</summary>
internal sealed record AttemptHandedBack(AttemptId Attempt) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>
/// An executor's heartbeat. It lists the attempts that are running on the sender and belong to buckets that the receiver plans.
/// </summary>
internal sealed record AttemptsRunning(ulong ExecutorEpoch, IReadOnlyList<AttemptId> Attempts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Reports the outcome of an attempt. The executor resends it until an owner has committed it.</summary>
internal sealed record AttemptEnded(AttemptId Attempt, AttemptOutcome Outcome) : PeerMessage
{
    internal override bool JoinsTurn => true;

    /// <summary>The log entries and checkpoint that no owner has stored yet, or null if there are none.</summary>
    public AttemptNotes? Notes { get; init; }

    /// <summary>
    /// True if the worker itself reported the outcome. If its node abandoned the attempt instead, the handler may still be running.
    /// </summary>
    public bool IsFromWorker { get; init; }

    /// <summary>
    /// The handler's default number of attempts, which applies if the document sets none. It is 0 if the handler has no default.
    /// </summary>
    public int HandlerAttempts { get; init; }

    /// <summary>The worker's ID if the node abandoned the attempt because that worker was lost. Otherwise, it is empty.</summary>
    public string LostWorker { get; init; } = "";

    /// <summary>
    /// True for an outcome that a handler reported after its attempt was abandoned. It only affects the attempt's compensation.
    /// </summary>
    internal bool IsLate { get; init; }

    /// <summary>True if the message fits its short form on the wire.</summary>
    internal bool IsPlain => Notes is null && !IsFromWorker && HandlerAttempts == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Tells an executor to stop resending an outcome, because an owner has it on disk or it can never matter.</summary>
internal sealed record AttemptEndedAck(AttemptId Attempt) : PeerMessage
{
    /// <summary>
    /// True if the task has a compensation, so the owner also wants any later outcome of the handler, marked as
    /// <see cref="AttemptEnded.IsLate"/>.
    /// </summary>
    internal bool AwaitsHandler { get; init; }

    /// <summary>
    /// True if the executor gave up on a worker that has taken the attempt to another node, so the attempt didn't end with this outcome.
    /// </summary>
    internal bool HasMoved { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
