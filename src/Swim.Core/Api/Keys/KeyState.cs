using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>A submission with a reusable key, as far as <see cref="KeyDecision"/> depends on it.</summary>
/// <param name="Options">The key's rule and the call ID.</param>
/// <param name="Name">The name of the submitted workflow, or null if its document can't be read.</param>
internal sealed record ArrivingCall(SubmissionOptions Options, string? Name)
{
    /// <inheritdoc cref="SubmitCommand.Aliases"/>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <inheritdoc cref="SubmitCommand.IsNewCall"/>
    public bool IsNew { get; init; }

    /// <summary>True if an earlier try of this call was accepted, but only a part of its workflow has reached this node.</summary>
    public bool WasAccepted { get; init; }

    /// <summary>True if this node is in a minority, so that only its held jobs are known to be still open.</summary>
    public bool IsHeld { get; init; }
}

/// <summary>What a node knows about one job key when a call arrives.</summary>
/// <param name="Clock">The current time.</param>
/// <param name="OpenJobs">The key's unfinished workflows, in the order of their calls.</param>
internal sealed record KeyState(CallClock Clock, IReadOnlyList<IOpenJob> OpenJobs)
{
    /// <summary>The key's latest cancellation, or null.</summary>
    public CallId? Cancellation { get; init; }

    /// <summary>The key's latest <c>Replace</c> call, or null.</summary>
    public CallId? Replacement { get; init; }

    /// <summary>If the arriving call is a <c>Replace</c> that a newer one has overtaken, the job of the newer call.</summary>
    public NewerJob? NewerJob { get; init; }

    /// <summary>The open jobs with the call's rule that are held, because a node in a minority has stored them.</summary>
    public IReadOnlyList<WorkflowId> HeldJobs { get; init; } = [];

    /// <summary>The time of the latest call or request with the key, or 0.</summary>
    public long LatestUs =>
        OpenJobs.Select(static job => job.LatestUs).Append(Cancellation?.UnixUs ?? 0).Append(Replacement?.UnixUs ?? 0).Max();
}

/// <summary>
/// An unfinished workflow with the key. It is a view instead of a copy, because <see cref="HasStarted"/> loads the task states of an idle
/// job into memory, and only one rule needs it.
/// </summary>
internal interface IOpenJob
{
    WorkflowId Id { get; }

    string? Name { get; }

    /// <summary>False if the workflow was stopped and is only cleaning up, or has lost its key to a rival.</summary>
    bool IsActive { get; }

    bool HasStarted { get; }

    /// <summary>The latest call that the workflow represents: its own, or one that was skipped in its favor.</summary>
    CallId LatestCall { get; }

    /// <summary>When the workflow was last requested. That includes requests without a call ID, such as a manual retry.</summary>
    long LatestUs { get; }
}

/// <summary>The job of a <c>Replace</c> call that has overtaken an older one.</summary>
internal readonly record struct NewerJob(WorkflowId Id, JobStage Stage);

/// <summary>How far a <see cref="NewerJob"/> has come.</summary>
internal enum JobStage
{
    /// <summary>The job hasn't started its work.</summary>
    Waiting,

    /// <summary>The job has started its work, or has finished.</summary>
    Started,

    /// <summary>A user has cancelled or deleted the job.</summary>
    Withdrawn,
}
