using Swim.Core.Primitives;
using Swim.Simulation.Evidence;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers.Links;

/// <summary>
/// Jobs don't wait for a partial failure to heal. A job that a connected member accepted finishes among the connected members, and one that
/// was submitted to a cut-off node starts there, or is stored there if it has a job key. Use this checker where that failure is the only
/// fault.
/// </summary>
/// <param name="jobs">The jobs to watch.</param>
/// <param name="faultAt">When the failure begins.</param>
/// <param name="patience">The time within which a job must finish, from then or from when it is due.</param>
/// <param name="cutOff">The nodes that can't be called, or can't call.</param>
internal sealed class ProgressOverBrokenLinksChecker(JobStarts jobs, TimeSpan faultAt, TimeSpan patience, IReadOnlyList<int> cutOff)
    : IChecker, IWatcher
{
    private static readonly TimeSpan OwnJobsPatience = TimeSpan.FromSeconds(45);

    private readonly HashSet<Submission> _done = [];
    private string? _violation;

    public string Name => "ProgressOverBrokenLinks";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        if (cluster.IsHealed) return;
        foreach (var job in jobs.All.Where(job => job.At <= cluster.Elapsed && !_done.Contains(job)))
            _violation ??= Check(cluster, job) is { } problem ? $"at {cluster.Elapsed} {job.Id}, submitted at {job.At}, {problem}" : null;
    }

    private static bool IsHeldForKey(SimNode node, Submission job) =>
        node.Replica?.Placement is { LacksMajority: true } && Owners.Cells(node, job.Id) is { IsKeyUndecided: true };

    private string? Check(Simulator cluster, Submission job)
    {
        var due = job.Acked is null || job.OnlyNode is not null ? job.At + job.Expected.Delay : JobStarts.DueAt(job);
        var waited = cluster.Elapsed - (due > faultAt ? due : faultAt);
        var isOwn = (job.OnlyNode ?? job.AckedBy) is { } node && cutOff.Contains(node);
        var isDone = isOwn || cutOff.Count == cluster.Nodes.Count
            ? jobs.StartOf(job) is not null || cutOff.Any(index => IsHeldForKey(cluster.Nodes[index], job))
            : cluster.UpNodes.Any(node => !cutOff.Contains(node.Index) && Owners.State(node, job.Id)?.Outcome.IsTerminal() == true);
        if (isDone) _done.Add(job);
        if (isDone) return null;
        if (isOwn) return waited > OwnJobsPatience ? $"has not started within {OwnJobsPatience} on a node that is cut off" : null;
        if (job.Acked is null) return waited > 2 * patience ? $"has not been accepted within {2 * patience}" : null;
        return waited > patience ? $"has not finished within {patience}, although n{job.AckedBy} accepted it" : null;
    }
}
