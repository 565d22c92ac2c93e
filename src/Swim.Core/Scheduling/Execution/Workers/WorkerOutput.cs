using Swim.Core.Contract;
using Swim.Core.Planning;

namespace Swim.Core.Execution.Workers;

/// <summary>Say something to a worker; nothing where the connection has ended.</summary>
/// <param name="Connection">The host's number of the connection.</param>
public abstract record WorkerOutput(long Connection) : Output;

/// <summary>Asks for a heartbeat. Once it says that the worker is drained, no assignment follows.</summary>
public sealed record PingWorker(long Connection, bool IsDrained = false) : WorkerOutput(Connection);

/// <summary>Run this attempt, for so long at most.</summary>
public sealed record AssignToWorker(long Connection, string Token, Dispatch Dispatch, TimeSpan Timeout) : WorkerOutput(Connection)
{
    /// <summary>True if a failure won't be retried, or null if the planner is too old to say.</summary>
    internal bool? IsLastAttempt { get; init; }
}

/// <summary>Stop this attempt, and report its end. The reason is an error code.</summary>
public sealed record CancelAtWorker(long Connection, string Token, string Reason) : WorkerOutput(Connection);

/// <summary>Forget this attempt, and stop it if it runs: its end is stored, or no longer wanted.</summary>
public sealed record ReleaseWorker(long Connection, string Token) : WorkerOutput(Connection);

/// <summary>An attempt that needs a quorum may run until then.</summary>
public sealed record RenewAtWorker(long Connection, string Token, long UntilUnixMs) : WorkerOutput(Connection);

/// <summary>End the connection.</summary>
public sealed record DismissWorker(long Connection, Refused Why) : WorkerOutput(Connection);
