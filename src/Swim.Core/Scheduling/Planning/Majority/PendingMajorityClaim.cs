using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>The progress of a claim that needs the votes of a majority.</summary>
internal enum MajorityPhase
{
    /// <summary>The vote failed or isn't possible now, and is retried later.</summary>
    Waiting,

    /// <summary>The requests have been sent to the voters.</summary>
    Voting,

    /// <summary>A majority has granted the lease, so the claim must be written and dispatched right away.</summary>
    Won,
}

/// <summary>
/// A claim that a planner wants to make for a task with <c>consistency: majority</c>, while it collects the votes. A credit for the chosen
/// slot is reserved during the vote. See <c>MajorityClaimCoordinator</c>.
/// </summary>
internal sealed class PendingMajorityClaim(int generation, int number, long sinceUnixMs)
{
    public int Generation => generation;

    /// <summary>The number of the attempt to claim.</summary>
    public int Number => number;

    // When the planner first tried to claim this attempt.
    public long SinceUnixMs => sinceUnixMs;

    public MajorityPhase Phase { get; set; }

    /// <summary>The votes of the latest round. It is null before the first round, and while too few voters are reachable.</summary>
    public MajorityBallot? Ballot { get; set; }
    public SlotSource Slot { get; set; }

    /// <summary>The task's preferred node at the time that the slot was chosen, or null if it has none.</summary>
    public NodeId? Home { get; set; }

    /// <summary>The time at which a claim in the <c>Waiting</c> phase is tried again.</summary>
    public long RetryTicks { get; set; }

    public AttemptId Attempt => Ballot!.Attempt;
}
