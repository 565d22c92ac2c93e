using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides whether a workflow with <c>consistency: majority</c> is stranded, which means that too few of its voters are still members to
/// ever form a majority. A voter that is merely down can return, so it strands nothing.
/// </summary>
internal static class StrandedWorkflows
{
    /// <summary>Returns true if the workflow has voters, and they can't form a majority.</summary>
    public static bool IsStranded(WorkflowCells cells, PlacementView placement) =>
        cells.PeekSubmission() is { Voters: [_, ..] voters } && !CanFormMajority(MajorityBallot.CountedOf(voters, placement), placement);

    /// <summary>
    /// Returns true if the workflow is unfinished, and its voters can form a majority with <paramref name="member"/> but not without it.
    /// Other members that are leaving count as having left.
    /// </summary>
    public static bool DependsOn(WorkflowCells cells, NodeId member, PlacementView placement)
    {
        if (cells.PeekSubmission() is not { Voters: [_, ..] voters } || !voters.Contains(member)) return false;
        NodeId[] others =
        [
            .. MajorityBallot.CountedOf(voters, placement).Where(voter => voter != member && placement.Find(voter)?.Meta.IsLeaving != true),
        ];
        return !CanFormMajority(others, placement) && CanFormMajority([.. others, member], placement) && DerivedRun.Of(cells).IsOpen;
    }

    // A voter whose record has been forgotten still counts toward the size of the majority, but never votes.
    private static bool CanFormMajority(NodeId[] counted, PlacementView placement) =>
        counted.Count(voter => placement.Find(voter) is not null) >= MajorityBallot.NeededOf(counted.Length);
}
