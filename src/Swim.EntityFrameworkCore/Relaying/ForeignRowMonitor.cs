using Microsoft.Extensions.Logging;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Monitors the outbox rows that belong to nodes outside this cluster. Once such rows are abandoned, it adopts those from a cluster that
/// this cluster has replaced, and those from a writer that never reached a node. It reports the other rows in the log and the health check.
/// </summary>
internal sealed class ForeignRowMonitor(string outboxName, ILogger log)
{
    private const long AbandonedAfterMs = 600_000;
    private const long ReportedAfterMs = 300_000;
    private const int NamedMax = 3;
    private const int RememberedMax = 1_000;

    private readonly HashSet<RowTag> _otherClusters = [];
    private HashSet<RowTag> _reported = [];

    public string? Problem { get; private set; }

    /// <summary>True to adopt rows from a writer that never reached a node and had a different environment or cluster name.</summary>
    public bool AdoptsUnassignedRows { get; init; } = true;

    /// <summary>Remembers which other clusters use this database. Pass all groups, including announcements.</summary>
    public void Observe(ClusterView view, List<RowGroup> groups)
    {
        // An unknown node may turn out to be a member that runs in another environment.
        _otherClusters.RemoveWhere(tag => view.OwnerOf(tag) != RowOwner.OtherCluster);
        var seen = groups.Select(static group => group.Tag).OfType<RowTag>()
            .Where(tag => tag.Node != RowTag.NoNode && view.OwnerOf(tag) == RowOwner.OtherCluster);
        _otherClusters.UnionWith(seen.Take(RememberedMax - _otherClusters.Count));
    }

    /// <summary>Adopts or reports the given groups of foreign rows. Returns true if it adopted any row.</summary>
    public async Task<bool> MaintainAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var cutoffMs = table.NowMs - AbandonedAfterMs;
        var reports = new Dictionary<RowTag, string>();
        var adopted = 0;
        foreach (var group in groups.Where(group => table.NowMs - WaitingSinceMs(group) >= ReportedAfterMs))
        {
            var mayAdopt = MayAdopt(view, group.Tag!);
            var isAbandoned = group.UnattendedSinceMs <= cutoffMs;
            if (mayAdopt && isAbandoned && view.IsCurrent)
                adopted += await AdoptAsync(table, view, group.Tag!, cutoffMs, cancel).ConfigureAwait(false);
            else if (mayAdopt || isAbandoned || !view.HasNode)
                reports[group.Tag!] = $"The outbox of {outboxName} has {group.Count} row(s) that nobody relays. {Advice(view, group.Tag!)}";
        }

        foreach (var (_, report) in reports.Where(entry => !_reported.Contains(entry.Key))) OutboxLog.Abandoned(log, report);
        _reported = [.. reports.Keys];
        Problem = reports.Count == 0 ? null : string.Join(' ', reports.Values.Take(NamedMax));
        return adopted > 0;
    }

    private static long WaitingSinceMs(RowGroup group) => group.Kind == RowKind.Waiting ? group.OldestMs : group.UnattendedSinceMs;

    // A writer that never reached a node has only guessed its cluster. For example, a console host ignores ASPNETCORE_ENVIRONMENT. Its rows
    // must be meant for this cluster, unless another cluster uses the database. Comparing scopes can't rule out that other cluster, because
    // the scope in a client's row doesn't include the cluster name.
    private bool MayAdopt(ClusterView view, RowTag tag) =>
        view.OwnerOf(tag) != RowOwner.OtherCluster || (AdoptsUnassignedRows && tag.Node == RowTag.NoNode && _otherClusters.Count == 0);

    private string Advice(ClusterView view, RowTag tag)
    {
        if (!view.IsCurrent) return "No node tells this program whether they belong to its cluster. Check its servers and its token.";
        var call = $"call db.AdoptOutboxAsync(\"{tag}\")";
        if (!MayAdopt(view, tag))
            return $"They belong to a cluster with another name or environment. Start that, delete them, or {call} to run them here.";
        var reason = tag.Node == RowTag.NoNode ? "Their writer had another environment or cluster name" : "Their node is no member";
        return $"{reason}, so this cluster adopts them after ten minutes. To run them now, {call}.";
    }

    private async Task<int> AdoptAsync(OutboxTable table, ClusterView view, RowTag tag, long cutoffMs, CancellationToken cancel)
    {
        var count = await table.AdoptAsync(tag, view.Tag, tag.Kind == RowKind.Held
            ? long.MaxValue
            : cutoffMs, cancel).ConfigureAwait(false);
        if (count > 0 && tag.Node == RowTag.NoNode) OutboxLog.AdoptedUnassigned(log, count, outboxName, view.Environment);
        else if (count > 0) OutboxLog.Adopted(log, count, outboxName, tag.Node);
        return count;
    }
}
