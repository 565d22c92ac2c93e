using Microsoft.Extensions.Logging;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Detects another running cluster that has the same name and environment and uses the same database, which is a misconfiguration. Ordinary
/// outbox rows disappear too quickly to be seen reliably, so each relay announces its node with a row that stays for a few polls. It does
/// so once after startup, and repeatedly while it sees rows from an unknown node.
/// </summary>
internal sealed class DuplicateClusterDetector(OutboxSetup setup, string outboxName, bool announces, long startedMs, ILogger log)
{
    private const long FirstAnnouncementMs = 10_000;
    private const long RepetitionMs = 60_000;

    // An unknown node is reported only after this time, because a new member can write a row before gossip about it reaches this node.
    private const long GossipGraceMs = 5_000;

    private readonly Dictionary<RowTag, Sighting> _unknownNodes = [];
    private long? _announceAtMs = announces ? startedMs + FirstAnnouncementMs : null;

    public string? Problem { get; private set; }

    /// <summary>The next time at which there is something to do, or null if nothing is pending.</summary>
    public long? DueMs { get; private set; }

    public bool HasUnknownNodes => _unknownNodes.Count > 0;

    private long AnnouncementLifetimeMs => 3_000 + (2 * (long)setup.Options.PollInterval.TotalMilliseconds);

    private long SightingLifetimeMs => 3 * (RepetitionMs + AnnouncementLifetimeMs);

    /// <summary>Checks all row groups for unknown nodes, and writes or removes announcements. Returns true if it changed any row.</summary>
    public async Task<bool> MaintainAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var now = table.NowMs;
        if (view.IsCurrent) Observe(view, groups, now);
        var announcements = groups.FindAll(static group => group.Kind == RowKind.Announcement);
        var expired = announcements.FindAll(group => group.RenewedMs <= now);
        foreach (var group in expired) await table.WithdrawAsync(group.Tag!, cancel).ConfigureAwait(false);
        var isDue = view.IsCurrent && _announceAtMs <= now;
        if (isDue) await AnnounceAsync(table, view, cancel).ConfigureAwait(false);
        DueMs = _unknownNodes.Values.SelectMany(sighting => new long?[]
        {
            sighting.FirstMs + GossipGraceMs,
            sighting.LastMs + SightingLifetimeMs,
        })
            .Concat(announcements.Select(static group => (long?)group.RenewedMs)).Append(_announceAtMs).Where(due => due > now).Min();
        return isDue || expired.Count > 0;
    }

    private void Observe(ClusterView view, List<RowGroup> groups, long now)
    {
        // Rows from before this relay started may come from a cluster that is no longer running.
        foreach (var group in groups.Where(group => group.NewestMs > startedMs && view.OwnerOf(group.Tag) == RowOwner.UnknownNode))
        {
            var tag = group.Tag! with { Kind = RowKind.Waiting };
            var sighting = _unknownNodes.GetValueOrDefault(tag, new Sighting(now, 0));
            _unknownNodes[tag] = sighting with { LastMs = Math.Max(sighting.LastMs, group.NewestMs) };
        }

        foreach (var (tag, sighting) in _unknownNodes)
        {
            if (view.OwnerOf(tag) != RowOwner.UnknownNode || now - sighting.LastMs >= SightingLifetimeMs) _unknownNodes.Remove(tag);
        }

        if (announces && HasUnknownNodes) _announceAtMs ??= now;
        var problem = _unknownNodes.FirstOrDefault(entry => now - entry.Value.FirstMs >= GossipGraceMs).Key is { } unknownNode
            ? Describe(unknownNode)
            : null;
        if (problem is not null && Problem is null) OutboxLog.SecondCluster(log, problem);
        Problem = problem;
    }

    private string Describe(RowTag unknownNode) =>
        $"A second cluster with the same name and environment uses the database of {outboxName}: its node {unknownNode.Node} is no member here. "
        + "Each runs the schedules, and neither finds the other's jobs. To join them, set Swim:Node:Seeds. "
        + $"With DiscoverThrough<{setup.Context.Name}>(\"name\"), new instances join by themselves. "
        + "If they are meant to be apart, give one another name or environment.";

    private async Task AnnounceAsync(OutboxTable table, ClusterView view, CancellationToken cancel)
    {
        _announceAtMs = HasUnknownNodes ? table.NowMs + AnnouncementLifetimeMs + RepetitionMs : null;
        try
        {
            await table.AnnounceAsync(view.Tag with { Kind = RowKind.Announcement }, table.NowMs + AnnouncementLifetimeMs,
                cancel).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not (OutOfMemoryException or OperationCanceledException))
        {
            // The application's SaveChanges may fail here, for example if it requires a current user. The relay works without an
            // announcement.
            OutboxLog.NotAnnounced(log, outboxName, exception.Message);
        }
    }

    private readonly record struct Sighting(long FirstMs, long LastMs);
}
