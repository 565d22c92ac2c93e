using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Holds;
using Swim.Core.Planning.Majority;

namespace Swim.Core.Planning;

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
