using Swim.Core.Contract;
using Swim.Core.Contract.Journals;

namespace Swim.Core.Planning;

/// <summary>What a dispatch says to the node of a worker.</summary>
/// <param name="Group">The group whose credit was spent; 0 where the dispatch was made again from the cells.</param>
/// <param name="Capabilities">What the worker must have, separated by spaces.</param>
/// <param name="Namespace">That of the workflow.</param>
/// <param name="Trace">As <see cref="SubmitCommand.Trace"/>.</param>
/// <param name="Checkpoint">What an earlier attempt saved, as JSON; empty for nothing.</param>
public sealed record WorkerTerms(long Group, string Capabilities, string Namespace, string Trace, ReadOnlyMemory<byte> Checkpoint)
{
    /// <summary>The headers of the top-level workflow, as in <see cref="JobTerms.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>What a workflow method is asked. It is null for a handler.</summary>
    internal DecisionRequest? Decide { get; init; }

    /// <summary>This attempt's number among those that count toward the retry limit, from 1. It is 0 if the planner is too old.</summary>
    internal int CountedAttempt { get; init; }

    /// <summary>The task's retry limit, or 0 if the handler's limit applies, which only the executor knows.</summary>
    internal int MaxAttempts { get; init; }

    /// <summary>Returns whether a failure of this attempt reaches the retry limit, or null if that is unknown.</summary>
    internal bool? IsLastAttempt(int handlerAttempts) =>
        CountedAttempt == 0 ? null : Decide is null && CountedAttempt >= (MaxAttempts > 0 ? MaxAttempts : handlerAttempts);
}

/// <summary>An attempt that a worker runs, and how far it is.</summary>
public readonly record struct HeldAttempt(AttemptId Attempt, TaskProgress? Progress);

/// <summary>Workers that the sender has just heard run these attempts. Claims that name another node move to the sender.</summary>
public sealed record AttemptsHeld(ulong ExecutorEpoch, IReadOnlyList<HeldAttempt> Attempts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>
/// The answer to <see cref="AttemptsHeld"/> for an attempt that has a concurrency key. Its end frees the key, so the executor waits for a
/// handler that goes on after it was told to stop. Repeated every second, so it also reaches a node that the worker has moved to.
/// </summary>
public sealed record AttemptHasKey(AttemptId Attempt) : PeerMessage
{
    /// <summary>The language level that has it.</summary>
    public const int Level = 3;

    /// <summary>True if a success counts for as long as the executor waits, so that it is known before the workflow continues.</summary>
    internal bool AcceptsLateSuccess { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>What an attempt has logged and saved, and no owner has stored yet. Sent again until one has.</summary>
/// <param name="Attempt">Which one.</param>
/// <param name="Source">Names this stay of the attempt on the sender; the numbers count within it.</param>
/// <param name="First">The number of the first entry.</param>
/// <param name="Entries">In their order.</param>
/// <param name="Version">Of the checkpoint; 0 where there is none.</param>
/// <param name="Checkpoint">JSON.</param>
public sealed record AttemptNotes(
    AttemptId Attempt, ulong Source, long First, IReadOnlyList<LogEntry> Entries, long Version,
    ReadOnlyMemory<byte> Checkpoint) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Notes are on an owner's disk.</summary>
/// <param name="Attempt">As in the notes.</param>
/// <param name="Source">As in the notes.</param>
/// <param name="Next">The number of the first entry that is not stored.</param>
/// <param name="Version">As in the notes; 0 where their checkpoint is to be sent again.</param>
/// <param name="IsLogFull">True: the workflow has room only for logs of failures. Keep the entries until the attempt ends.</param>
public sealed record AttemptNotesAck(AttemptId Attempt, ulong Source, long Next, long Version, bool IsLogFull) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
