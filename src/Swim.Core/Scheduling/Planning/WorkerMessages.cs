using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>The part of a <c>Dispatch</c> that is only needed for a task that runs on a worker.</summary>
/// <param name="Group">The worker group whose credit was spent, or 0 if the dispatch was rebuilt from the cells.</param>
/// <param name="Capabilities">The capabilities that the worker must have, separated by spaces.</param>
/// <param name="Namespace">The workflow's namespace.</param>
/// <param name="Trace">The submitter's trace context, as in <see cref="SubmitCommand.Trace"/>.</param>
/// <param name="Checkpoint">The JSON that an earlier attempt saved, or empty if there is none.</param>
internal sealed record WorkerTerms(long Group, string Capabilities, string Namespace, string Trace, ReadOnlyMemory<byte> Checkpoint)
{
    /// <summary>The headers of the top-level workflow, as in <see cref="SubmissionOptions.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>The request for a workflow method's next decision, or null for a handler.</summary>
    internal DecisionRequest? Decide { get; init; }

    /// <summary>This attempt's number among those that count toward the retry limit, from 1. It is 0 if the planner is too old.</summary>
    internal int CountedAttempt { get; init; }

    /// <summary>The task's retry limit, or 0 if the handler's limit applies, which only the executor knows.</summary>
    internal int MaxAttempts { get; init; }

    /// <summary>True if a job's defaults apply to the attempts and the timeout that neither the task nor the handler sets.</summary>
    internal bool HasJobDefaults { get; init; }

    /// <summary>True if the task is a job with those defaults, and a schedule has started it.</summary>
    internal bool IsRecurringJob { get; init; }

    /// <summary>The facts about the job that its handler checks, or null if it needs none or the planner is too old.</summary>
    internal AssignedJob? Job { get; init; }

    /// <summary>Returns the value of <see cref="IsRecurringJob"/> for a task.</summary>
    internal static bool IsRecurring(WorkflowCells cells, TaskDefinition task) =>
        task is { Scheduling.UsesHandlerSettings: true, Id: JobConventions.TaskId } && Timetables.IsRunKey(cells.Submission!.Key);

    /// <summary>Returns a task's retry limit. A limit of 0 means that it isn't set.</summary>
    internal static int AttemptsOf(int taskAttempts, int handlerAttempts, bool hasJobDefaults, bool isRecurringJob) =>
        taskAttempts > 0 ? taskAttempts
        : handlerAttempts > 0 ? handlerAttempts
        : isRecurringJob ? JobConventions.ScheduledAttempts
        : hasJobDefaults ? JobConventions.DefaultAttempts
        : 1;

    /// <summary>Returns whether a failure of this attempt reaches the retry limit, or null if that is unknown.</summary>
    internal bool? IsLastAttempt(int handlerAttempts) => CountedAttempt == 0
        ? null
        : Decide is null && CountedAttempt >= AttemptsOf(MaxAttempts, handlerAttempts, HasJobDefaults, IsRecurringJob);
}

/// <summary>An attempt that a worker is running, and its latest progress.</summary>
internal readonly record struct HeldAttempt(AttemptId Attempt, TaskProgress? Progress);

/// <summary>
/// The heartbeat for attempts that run on the sender's connected workers. If a claim names another node, the planner moves it to the
/// sender.
/// </summary>
internal sealed record AttemptsHeld(ulong ExecutorEpoch, IReadOnlyList<HeldAttempt> Attempts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>
/// The reply to <see cref="AttemptsHeld"/> for an attempt that has a concurrency key. Finishing the attempt releases the key, so the
/// executor waits for a handler that keeps running after it was told to stop. The message is repeated every second, so it also reaches a
/// node that the worker has moved to.
/// </summary>
internal sealed record AttemptHasKey(AttemptId Attempt) : PeerMessage
{
    /// <summary>
    /// True if a success still counts while the executor waits for the handler to stop. The workflow then knows of that success before it
    /// continues.
    /// </summary>
    internal bool AcceptsLateSuccess { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>
/// The log entries and checkpoint of an attempt that no owner has stored yet. The executor resends them until they are acknowledged.
/// </summary>
/// <param name="Attempt">The attempt that wrote them.</param>
/// <param name="Source">
/// Identifies the period for which the attempt has been on the sending node. Entry and version numbers are relative to it.
/// </param>
/// <param name="First">The number of the first entry.</param>
/// <param name="Entries">The log entries, oldest first.</param>
/// <param name="Version">The checkpoint's version, or 0 if the message has no checkpoint.</param>
/// <param name="Checkpoint">The checkpoint as JSON.</param>
internal sealed record AttemptNotes(
    AttemptId Attempt, ulong Source, long First, IReadOnlyList<LogEntry> Entries, long Version,
    ReadOnlyMemory<byte> Checkpoint) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Confirms that the log entries and checkpoint in an <c>AttemptNotes</c> message are on an owner's disk.</summary>
/// <param name="Attempt">The attempt from that message.</param>
/// <param name="Source">The source from that message.</param>
/// <param name="Next">The number of the first entry that is not stored.</param>
/// <param name="Version">The checkpoint version from that message, or 0 if the checkpoint must be sent again.</param>
/// <param name="IsLogFull">
/// True if the workflow only has space left for the logs of failed attempts. The executor then keeps the entries until the attempt
/// finishes.
/// </param>
internal sealed record AttemptNotesAck(AttemptId Attempt, ulong Source, long Next, long Version, bool IsLogFull) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
