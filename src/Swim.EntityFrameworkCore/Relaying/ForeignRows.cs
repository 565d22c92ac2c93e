using Microsoft.Extensions.Logging;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Watches the rows of nodes that are no members. Once they are abandoned, it adopts those of a cluster that this one has replaced, and
/// reports the others.
/// </summary>
internal sealed class ForeignRows(string outbox, ILogger log)
{
    private const long AbandonedAfterMs = 600_000;
    private const long ReportedAfterMs = 300_000;
    private const int NamedMax = 3;

    private HashSet<RowTag> _reported = [];

    public string? Problem { get; private set; }

    /// <summary>Gives true if it has adopted any.</summary>
    public async Task<bool> TendAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var limit = table.NowMs - AbandonedAfterMs;
        var reports = new Dictionary<RowTag, string>();
        var adopted = 0;
        foreach (var group in groups.Where(group => table.NowMs - WaitsSinceMs(group) >= ReportedAfterMs))
        {
            var isHeir = view.OwnerOf(group.Tag) != RowOwner.OtherCluster;
            var isAbandoned = group.UntendedSinceMs <= limit;
            if (isHeir && isAbandoned && view.IsCurrent)
                adopted += await AdoptAsync(table, view, group.Tag!, limit, cancel).ConfigureAwait(false);
            else if (isHeir || isAbandoned || !view.HasNode)
                reports[group.Tag!] = $"The outbox of {outbox} has {group.Count} row(s) that nobody relays. {Advice(view, group.Tag!)}";
        }

        foreach (var (_, report) in reports.Where(one => !_reported.Contains(one.Key))) OutboxLog.Abandoned(log, report);
        _reported = [.. reports.Keys];
        Problem = reports.Count == 0 ? null : string.Join(' ', reports.Values.Take(NamedMax));
        return adopted > 0;
    }

    private static long WaitsSinceMs(RowGroup group) => group.Kind == RowKind.Waiting ? group.OldestMs : group.UntendedSinceMs;

    private static string Advice(ClusterView view, RowTag tag)
    {
        if (!view.IsCurrent) return "No node tells this program whether they belong to its cluster. Check its servers and its token.";
        var call = $"call db.AdoptOutboxAsync(\"{tag}\")";
        return view.OwnerOf(tag) == RowOwner.OtherCluster
            ? $"They belong to a cluster with another name or environment. Start that, delete them, or {call} to run them here."
            : $"Their node is no member, so this cluster adopts them after ten minutes. To run them now, {call}.";
    }

    private async Task<int> AdoptAsync(OutboxTable table, ClusterView view, RowTag tag, long limitMs, CancellationToken cancel)
    {
        var count = await table.AdoptAsync(tag, view.Tag, tag.Kind == RowKind.Held ? long.MaxValue : limitMs, cancel).ConfigureAwait(false);
        if (count > 0) OutboxLog.Adopted(log, count, outbox, tag.Node);
        return count;
    }
}
