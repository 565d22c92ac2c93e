using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>A message that the host must send to a worker. The host drops it if the connection has ended.</summary>
/// <param name="Connection">The number that the host gave the connection.</param>
internal abstract record WorkerOutput(long Connection) : Output;

/// <summary>Asks a worker for a heartbeat. If <c>IsDrained</c> is true, no further assignment follows.</summary>
internal sealed record PingWorker(long Connection, bool IsDrained = false) : WorkerOutput(Connection);

/// <summary>Tells a worker to run an attempt, with the given timeout.</summary>
internal sealed record AssignToWorker(long Connection, string Token, Dispatch Dispatch, TimeSpan Timeout) : WorkerOutput(Connection)
{
    /// <summary>True if a failure won't be retried, or null if the planner is too old to say.</summary>
    internal bool? IsLastAttempt { get; init; }
}

/// <summary>Tells a worker to stop an attempt and report its outcome. The reason is an error code.</summary>
internal sealed record CancelAtWorker(long Connection, string Token, string Reason) : WorkerOutput(Connection);

/// <summary>Tells a worker to discard an attempt, and to stop it if it is running. Its outcome is stored or no longer wanted.</summary>
internal sealed record ReleaseWorker(long Connection, string Token) : WorkerOutput(Connection);

/// <summary>Tells a worker the new time until which an attempt with a majority lease may run.</summary>
internal sealed record RenewAtWorker(long Connection, string Token, long UntilUnixMs) : WorkerOutput(Connection);

/// <summary>Tells the host to close a worker's connection, for the given reason.</summary>
internal sealed record DismissWorker(long Connection, Refused Why) : WorkerOutput(Connection);
