using Swim.Core.Primitives;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Outside;

/// <summary>
/// A lone node whose clock was wrong, or whose history is damaged, keeps its schedules and timeouts before anybody has mended it.
/// </summary>
internal sealed class WorksUnaidedChecker(Transcript transcript) : IChecker
{
    /// <summary>The effects of a schedule that skips ticks while its last run is open begin with this.</summary>
    public const string Prefix = "beat ";

    /// <summary>The name of a workflow that only its timeout ends.</summary>
    public const string Overdue = "overdue";

    public string Name => "WorksUnaided";

    public bool IsEventual => true;

    public bool HasTimedOut => transcript.Jobs.Any(static job => job.View is { Name: Overdue, State: WorkflowState.Failed });

    /// <summary>One tick is no proof, since its run may have been submitted before the heal.</summary>
    public bool HasTicked(Simulator cluster) =>
        transcript.Calls.Count(call => call.At > cluster.HealedAt && call.Effect?.StartsWith(Prefix, StringComparison.Ordinal) == true) > 1;

    public string? FindViolation(Simulator cluster) => !HasTicked(cluster) ? "the schedule stands still"
        : !HasTimedOut ? "a new workflow outlives its timeout"
        : null;
}
