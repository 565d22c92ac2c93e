using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Work doesn't wait for a partition to heal. An owner on the larger side finishes what it has stored if it reaches a majority of the
/// owners. If it doesn't, it still finishes a job that can't fail, once it has noticed the partition. On the smaller side, that applies
/// only to the new jobs that it has accepted. Use this checker where a partition is the only fault, and no workflow takes longer than 40
/// seconds.
/// </summary>
internal sealed class ProgressDuringFaultChecker(Workload work) : IChecker, IWatcher
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(55);
    private static readonly TimeSpan PatienceAfterDetection = TimeSpan.FromSeconds(20);

    // When each node first considered all nodes on the other side dead. In a large cluster, that can take an isolated node minutes.
    private readonly Dictionary<int, TimeSpan> _detectedAt = [];
    private string? _violation;

    public string Name => "ProgressDuringFault";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        if (_violation is not null || !cluster.IsCut) return;
        foreach (var node in cluster.UpNodes.Where(HasDetectedPartition)) _detectedAt.TryAdd(node.Index, cluster.Elapsed);
        var overdue =
            from submission in work.Acked
            from owner in cluster.Owners.Of(submission.Id)
            where Owners.Cells(owner, submission.Id)?.Run?.Outcome is { } outcome && !outcome.IsTerminal() && IsDue(submission, owner)
            select $"at {cluster.Elapsed} n{owner.Index} has not finished {submission.Id} ({submission.Expected.Read.Name}), "
                + $"which it has had for {Patience.TotalSeconds} s of the partition";
        _violation = overdue.FirstOrDefault();
    }

    private bool HasDetectedPartition(SimNode node) => work.Cluster.Nodes.All(other =>
        !work.Cluster.Network.Cuts.Has(other.Index, node.Index) || node.Replica!.Placement!.IsDown(other.Id));

    private bool IsDue(Submission submission, SimNode node)
    {
        var (cluster, evidence) = (work.Cluster, work.Cluster.Evidence);
        var since = cluster.Elapsed - Patience;
        var owners = cluster.Owners.Of(submission.Id).ToList();
        var hasDetected = _detectedAt.TryGetValue(node.Index, out var detected) && detected + PatienceAfterDetection <= cluster.Elapsed;
        var hasMajority = QuorumEvidence.IsMajority(owners.Count(owner => !IsApart(owner)), owners.Count);

        // An owner that couldn't confirm a key has acknowledged nothing, and leaves the job to the owners that can.
        var worksAlone = hasDetected && submission.Expected.Effects > 0 && !Owners.Cells(node, submission.Id)!.IsKeyUndecided;
        var isInMinority = cluster.Nodes.Count >= 3 && 2 * cluster.Nodes.Count(IsApart) >= cluster.Nodes.Count;
        var isOwn = evidence.Writes.SubmissionsOf(submission.Id)
            .All(write => write.Node == node.Index && !write.Disks.Any(disk => IsApart(cluster.Nodes[disk])));
        return cluster.Nodes.Any(IsApart) && (isInMinority ? worksAlone && isOwn : hasMajority || worksAlone)
            && evidence.Writes.SubmissionsOf(submission.Id)
                .Any(write => write.FirstStoredAt.TryGetValue(node.Index, out var stored) && stored <= since);

        bool IsApart(SimNode other) => evidence.Quorums.WereApart(node.Index, other.Index, since, cluster.Elapsed);
    }
}
