using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Execution.Workers;

/// <summary>What a worker says on one connection. The host has checked the limits of JSON values, and nothing else.</summary>
public abstract record WorkerInput;

/// <summary>A handler, with its defaults; zero where it has none.</summary>
/// <param name="Tool">Its whole name.</param>
/// <param name="Attempts">Failures after which its task is FAILED.</param>
/// <param name="Timeout">How long an attempt may run.</param>
/// <param name="HeartbeatTimeout">How long an attempt may go without progress or a checkpoint.</param>
public sealed record HandlerOffer(string Tool, int Attempts = 0, TimeSpan Timeout = default, TimeSpan HeartbeatTimeout = default)
{
    /// <summary>The JSON Schema of its arguments; empty for none.</summary>
    public string Schema { get; init; } = "";

    /// <summary>The version of a workflow method. Zero stands for 1.</summary>
    internal int Version { get; init; }
}

/// <summary>What a worker serves of one pool, and how many tasks of it at once.</summary>
public sealed record ServedPool(string Pool, int Slots, IReadOnlyList<HandlerOffer> Handlers)
{
    /// <summary>True if its tasks don't count toward <see cref="WorkerHello.TotalSlots"/>.</summary>
    internal bool IsExemptFromTotal { get; init; }
}

/// <summary>The first message.</summary>
/// <param name="Id">The same on all connections of one worker, and no other's.</param>
/// <param name="Pools">What it serves.</param>
/// <param name="Capabilities">What it has besides.</param>
/// <param name="Tokens">The attempts that it was given and not released from.</param>
public sealed record WorkerHello(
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

/// <summary>The answer to a ping.</summary>
public sealed record WorkerHeartbeat : WorkerInput;

/// <summary>It wants no new tasks.</summary>
public sealed record WorkerDrains : WorkerInput;

/// <summary>The connection has ended.</summary>
public sealed record WorkerGone : WorkerInput;

/// <summary>What the host says of a worker that it runs itself. It belongs to no connection.</summary>
public abstract record SupervisorInput(string WorkerId) : WorkerInput;

/// <summary>It gets no new tasks, and is not told so.</summary>
public sealed record WorkerRetired(string WorkerId) : SupervisorInput(WorkerId);

/// <summary>It has ended for certain, so its attempts need not wait for its lease.</summary>
public sealed record WorkerExited(string WorkerId) : SupervisorInput(WorkerId);

/// <summary>Something about one attempt.</summary>
public abstract record AttemptInput(string Token) : WorkerInput;

/// <summary>How far it is.</summary>
public sealed record ProgressInput(string Token, TaskProgress Progress) : AttemptInput(Token);

/// <summary>Where another attempt could continue.</summary>
public sealed record CheckpointInput(string Token, ReadOnlyMemory<byte> Json) : AttemptInput(Token);

/// <summary>An entry of its log.</summary>
public sealed record LogInput(string Token, string Level, string Text) : AttemptInput(Token);

/// <summary>It may run for at least so long from now.</summary>
public sealed record ExtendInput(string Token, TimeSpan Time) : AttemptInput(Token);

/// <summary>It broke a limit: it is stopped, and ends with this failure.</summary>
public sealed record BreachInput(string Token, TaskFailure Failure) : AttemptInput(Token);

/// <summary>It has ended.</summary>
public sealed record ResultInput(string Token, AttemptOutcomeKind Kind, ReadOnlyMemory<byte> Output, TaskFailure Failure)
    : AttemptInput(Token);
