using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>
/// The voters that the planner of each attempt had stored. A submission that both sides of a partition accept has two sets of them if the
/// owners differ between the sides, and each set has its own majority.
/// </summary>
internal sealed class VoterSets(Simulator cluster)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(WorkflowId Run, ulong Token), IReadOnlyList<NodeId>> _voters = [];
    private TimeSpan _excusedUntil;

    public void OnWriting(int node, Cell cell)
    {
        if (cell is not { Key.Kind: CellKind.Status, Status.State: TaskState.Claimed }) return;
        if (Owners.Cells(cluster.Nodes[node], cell.Key.Workflow)?.Submission is { Voters: { Count: > 0 } voters })
            _voters[(cell.Key.Workflow, cell.Timestamp.Value)] = voters;
    }

    public void Look()
    {
        if (_voters.Count > 0 && cluster.IsCut) _excusedUntil = cluster.Elapsed + cluster.LookEvery + Lease;
    }

    /// <summary>True for attempts with different voters, until one lease after the partition. Ask only about two that overlap.</summary>
    public bool MayOverlap(AttemptId one, AttemptId other) =>
        cluster.Elapsed < _excusedUntil
        && _voters.TryGetValue((one.Workflow, one.Token), out var first)
        && _voters.TryGetValue((other.Workflow, other.Token), out var second)
        && !first.SequenceEqual(second)
        && cluster.Excuses.Use(Excuse.TwoSetsOfVoters, (one.Workflow, one.Task));
}
