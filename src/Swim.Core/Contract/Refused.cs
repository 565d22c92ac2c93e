using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The command changed nothing.</summary>
/// <param name="Reason">The kind of refusal; the API maps it to a gRPC status.</param>
/// <param name="Code">Stable upper-case words for programs.</param>
/// <param name="Message">For people: what is wrong and what to do.</param>
public sealed record Refused(RefusalReason Reason, string Code, string Message) : Reply
{
    /// <summary>When to try again, where that is known; zero else. Nodes of the first release are not told.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>Where an idempotency key is taken: the workflow that has it. Else null.</summary>
    public WorkflowId? Holder { get; init; }

    /// <summary>The ID with which a call that is out of order can be repeated, or null.</summary>
    internal CallId? Call { get; init; }

    /// <summary>If the run of a workflow method has continued as a new run, the run at which to repeat the command.</summary>
    internal WorkflowId? Successor { get; init; }
}

/// <summary>Kinds of refusal.</summary>
public enum RefusalReason : byte
{
    /// <summary>No owner knows it.</summary>
    NotFound = 1,

    /// <summary>No node that could know it answered in time; worth trying again.</summary>
    Unavailable = 2,

    /// <summary>The key is taken by another document.</summary>
    AlreadyExists = 3,

    /// <summary>A limit would be exceeded.</summary>
    ResourceExhausted = 4,

    /// <summary>Not as things stand; trying again changes nothing until they do.</summary>
    FailedPrecondition = 5,
}
