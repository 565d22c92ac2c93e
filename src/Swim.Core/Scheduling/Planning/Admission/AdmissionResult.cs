using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>The result of <see cref="TaskAdmission"/> or of one of its checks: the attempt may continue, must wait, or must fail.</summary>
/// <param name="Reason">What the attempt waits for, or <see cref="HoldReason.None"/>.</param>
internal readonly record struct AdmissionResult(HoldReason Reason)
{
    public static AdmissionResult Admitted => default;

    /// <summary>The failure of a task that can never be claimed, or null.</summary>
    public TaskFailure? Failure { get; init; }

    /// <summary>The task's options. They are null if an earlier check than its circuit breaker and limits has stopped the task.</summary>
    public ResolvedTaskOptions? Options { get; init; }

    /// <summary>The slot that the task's guard had reserved. The caller must claim it, or pass it to <c>ClaimGuard.Release</c>.</summary>
    public ChosenSlot? Reserved { get; init; }

    public bool IsAdmitted => Reason == HoldReason.None && Failure is null;
}
