namespace Swim.Core.Scheduling;

/// <summary>The planner's components that know why a task is waiting, which <c>swim explain</c> reads.</summary>
internal interface IPlannerState
{
    TaskAdmission Admission { get; }

    /// <summary>The queues and timers in which tasks wait until they are claimed.</summary>
    ReadyTaskPipeline Waiting { get; }

    /// <summary>The decisions that wait for a quorum check.</summary>
    HeldDecisions Holds { get; }

    MajorityClaimCoordinator Majority { get; }
}
