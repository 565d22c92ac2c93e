using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// A message from a worker, or an event on its connection, that the host passes to <c>SchedulerCore</c>. The host has checked the size
/// limits of JSON values, and nothing else.
/// </summary>
internal abstract record WorkerInput;

/// <summary>A handler that a worker offers, with its default options. An option is zero if the handler has no default for it.</summary>
/// <param name="Tool">The handler's full name, including its pool.</param>
/// <param name="Attempts">The number of failed attempts after which its task is FAILED.</param>
/// <param name="Timeout">How long an attempt may run.</param>
/// <param name="HeartbeatTimeout">How long an attempt may go without progress or a checkpoint.</param>
internal sealed record HandlerOffer(string Tool, int Attempts = 0, TimeSpan Timeout = default, TimeSpan HeartbeatTimeout = default)
{
    /// <summary>The JSON Schema of the handler's arguments, or empty if it has none.</summary>
    public string Schema { get; init; } = "";

    /// <summary>The version of a workflow method. Zero means 1.</summary>
    internal int Version { get; init; }

    /// <summary>The limits that the worker declares for the handler, or null.</summary>
    internal HandlerLimits? Limits { get; init; }

    /// <summary>The entries that name the sensitive members of the handler's arguments and result.</summary>
    internal IReadOnlyList<string> Sensitive { get; init; } = [];
}

/// <summary>The handlers that a worker has for one pool, and how many of that pool's tasks it runs at once.</summary>
internal sealed record ServedPool(string Pool, int Slots, IReadOnlyList<HandlerOffer> Handlers)
{
    /// <summary>True if its tasks don't count toward <see cref="WorkerHello.TotalSlots"/>.</summary>
    internal bool IsExemptFromTotal { get; init; }
}

/// <summary>The first message on a worker's connection, which describes the worker.</summary>
/// <param name="Id">The worker's unique ID, which is the same on all of its connections.</param>
/// <param name="Pools">The pools that the worker serves.</param>
/// <param name="Capabilities">The capabilities that the worker has, which tasks can require or prefer.</param>
/// <param name="Tokens">The tokens of the attempts that the worker was assigned and hasn't been released from.</param>
internal sealed record WorkerHello(
    string Id, IReadOnlyList<ServedPool> Pools, IReadOnlyList<string> Capabilities, IReadOnlyList<string> Tokens)
    : WorkerInput
{
    /// <summary>True for the handlers in the node's own process.</summary>
    public bool IsInProcess { get; init; }

    /// <summary>True for a process of one of the node's elastic pools.</summary>
    public bool IsSupervised { get; init; }

    /// <summary>How many tasks the worker runs at once across its pools, or 0 for no limit.</summary>
    internal int TotalSlots { get; init; }
}

/// <summary>A worker's reply to a ping. If <c>IsStalled</c> is true, it can't start tasks until its next heartbeat.</summary>
internal sealed record WorkerHeartbeat(bool IsStalled = false) : WorkerInput;

/// <summary>The worker is shutting down, and wants no new tasks.</summary>
internal sealed record WorkerDrains : WorkerInput;

/// <summary>The worker's connection has ended.</summary>
internal sealed record WorkerGone : WorkerInput;

/// <summary>An event from the host about a worker whose process the host runs itself. It belongs to no connection.</summary>
internal abstract record SupervisorInput(string WorkerId) : WorkerInput;

/// <summary>The worker must get no new tasks. The worker itself isn't told.</summary>
internal sealed record WorkerRetired(string WorkerId) : SupervisorInput(WorkerId);

/// <summary>The worker's process has definitely exited, so its attempts needn't wait for its lease to expire.</summary>
internal sealed record WorkerExited(string WorkerId) : SupervisorInput(WorkerId);

/// <summary>A worker's message about the attempt with the given token.</summary>
internal abstract record AttemptInput(string Token) : WorkerInput;

/// <summary>Reports an attempt's progress.</summary>
internal sealed record ProgressInput(string Token, TaskProgress Progress) : AttemptInput(Token);

/// <summary>Saves a checkpoint, from which a later attempt can continue.</summary>
internal sealed record CheckpointInput(string Token, ReadOnlyMemory<byte> Json) : AttemptInput(Token);

/// <summary>Adds an entry to an attempt's log.</summary>
internal sealed record LogInput(string Token, string Level, string Text) : AttemptInput(Token);

/// <summary>Lets an attempt run for at least the given time from now.</summary>
internal sealed record ExtendInput(string Token, TimeSpan Time) : AttemptInput(Token);

/// <summary>
/// Reports that a worker sent an unacceptable checkpoint, such as one that is too large or contains a secret. The host creates this input.
/// The attempt is stopped, and finishes with this failure.
/// </summary>
internal sealed record BreachInput(string Token, TaskFailure Failure) : AttemptInput(Token);

/// <summary>Reports an attempt's outcome.</summary>
internal sealed record ResultInput(string Token, AttemptOutcomeKind Kind, ReadOnlyMemory<byte> Output, TaskFailure Failure)
    : AttemptInput(Token)
{
    /// <summary>
    /// True if the handler returned after it was told to stop, and may have left work undone. Its success then counts only for
    /// compensation.
    /// </summary>
    internal bool IsUnfinished { get; init; }

    /// <summary>True if an unfinished attempt has saved a new checkpoint, so that a retry would get further.</summary>
    internal bool HasCheckpointAdvanced { get; init; }

    /// <summary>True if the worker has stopped the attempt without calling its handler.</summary>
    internal bool IsNotStarted { get; init; }
}
