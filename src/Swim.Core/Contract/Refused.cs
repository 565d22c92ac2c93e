using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The reply to a command that was rejected, or whose outcome is unknown, such as when no owner responded in time.</summary>
/// <param name="Reason">The kind of rejection, which the API maps to a gRPC status.</param>
/// <param name="Code">A stable, uppercase error code for programs.</param>
/// <param name="Message">A message for people that says what is wrong and what to do.</param>
internal sealed record Refused(RefusalReason Reason, string Code, string Message) : Reply
{
    /// <summary>How long to wait before trying again, or zero if unknown.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>If the idempotency key is already in use, the workflow that has it. It is null otherwise.</summary>
    public WorkflowId? Holder { get; init; }

    /// <summary>True if <see cref="Holder"/> was given the key without a quorum.</summary>
    internal bool IsKeyUnconfirmed { get; init; }

    /// <summary>
    /// Calls that use the same job key are ordered by their IDs. If this call's ID was out of order, this is the ID with which to repeat
    /// the call. It is null otherwise.
    /// </summary>
    internal CallId? Call { get; init; }

    /// <summary>If a workflow method has continued as a new run, the run to which the command should be sent next.</summary>
    internal WorkflowId? Successor { get; init; }
}

/// <summary>The kinds of rejection, which correspond to gRPC status codes.</summary>
internal enum RefusalReason : byte
{
    /// <summary>No owner knows the requested item.</summary>
    NotFound = 1,

    /// <summary>No node that could serve the command responded in time. The caller should try again.</summary>
    Unavailable = 2,

    /// <summary>The key is already in use with a different document.</summary>
    AlreadyExists = 3,

    /// <summary>A limit would be exceeded.</summary>
    ResourceExhausted = 4,

    /// <summary>The current state doesn't allow the command. Trying again doesn't help until that state changes.</summary>
    FailedPrecondition = 5,
}
