using Microsoft.Extensions.Logging;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Detects another running cluster that has the same name and environment and uses the same database, which is a misconfiguration. Ordinary
/// outbox rows disappear too quickly to be seen reliably, so each relay announces its node with a row that stays for a few polls. It does
/// so once after startup, and repeatedly while it sees rows from an unknown node.
/// </summary>
internal sealed class SecondCluster(OutboxSetup setup, string outbox, bool announces, long startedMs, ILogger log)
{
    private const long FirstAnnouncementMs = 10_000;
    private const long RepetitionMs = 60_000;

    // An unknown node is reported only after this time, because a new member can write a row before gossip about it reaches this node.
    private const long GossipMs = 5_000;

    private readonly Dictionary<RowTag, Sighting> _strangers = [];
    private long? _announceAtMs = announces ? startedMs + FirstAnnouncementMs : null;

    public string? Problem { get; private set; }

    /// <summary>The next time at which there is something to do, or null if nothing is pending.</summary>
    public long? DueMs { get; private set; }

    public bool HasSuspects => _strangers.Count > 0;

    private long StayMs => 3_000 + (2 * (long)setup.Options.PollInterval.TotalMilliseconds);

    private long MemoryMs => 3 * (RepetitionMs + StayMs);

    /// <summary>Checks all row groups for unknown nodes, and writes or removes announcements. Returns true if it changed any row.</summary>
    public async Task<bool> TendAsync(OutboxTable table, ClusterView view, List<RowGroup> groups, CancellationToken cancel)
    {
        var now = table.NowMs;
        if (view.IsCurrent) Observe(view, groups, now);
        var announcements = groups.FindAll(static group => group.Kind == RowKind.Announcement);
        var ended = announcements.FindAll(group => group.RenewedMs <= now);
        foreach (var group in ended) await table.WithdrawAsync(group.Tag!, cancel).ConfigureAwait(false);
        var isDue = view.IsCurrent && _announceAtMs <= now;
        if (isDue) await AnnounceAsync(table, view, cancel).ConfigureAwait(false);
        DueMs = _strangers.Values.SelectMany(seen => new long?[] { seen.FirstMs + GossipMs, seen.LastMs + MemoryMs })
            .Concat(announcements.Select(static group => (long?)group.RenewedMs)).Append(_announceAtMs).Where(due => due > now).Min();
        return isDue || ended.Count > 0;
    }

    private void Observe(ClusterView view, List<RowGroup> groups, long now)
    {
        // Rows from before this relay started may come from a cluster that is no longer running.
        foreach (var group in groups.Where(group => group.NewestMs > startedMs && view.OwnerOf(group.Tag) == RowOwner.Stranger))
        {
            var tag = group.Tag! with { Kind = RowKind.Waiting };
            var seen = _strangers.GetValueOrDefault(tag, new Sighting(now, 0));
            _strangers[tag] = seen with { LastMs = Math.Max(seen.LastMs, group.NewestMs) };
        }

        foreach (var (tag, seen) in _strangers)
        {
            if (view.OwnerOf(tag) != RowOwner.Stranger || now - seen.LastMs >= MemoryMs) _strangers.Remove(tag);
        }

        if (announces && HasSuspects) _announceAtMs ??= now;
        var problem = _strangers.FirstOrDefault(one => now - one.Value.FirstMs >= GossipMs).Key is { } stranger ? Describe(stranger) : null;
        if (problem is not null && Problem is null) OutboxLog.SecondCluster(log, problem);
        Problem = problem;
    }

    private string Describe(RowTag stranger) =>
        $"A second cluster with the same name and environment uses the database of {outbox}: its node {stranger.Node} is no member here. "
        + "Each runs the schedules, and neither finds the other's jobs. To join them, set Swim:Node:Seeds. "
        + $"With DiscoverThrough<{setup.Context.Name}>(\"name\"), new instances join by themselves. "
        + "If they are meant to be apart, give one another name or environment.";

    private async Task AnnounceAsync(OutboxTable table, ClusterView view, CancellationToken cancel)
    {
        _announceAtMs = HasSuspects ? table.NowMs + StayMs + RepetitionMs : null;
        try
        {
            await table.AnnounceAsync(view.Tag with { Kind = RowKind.Announcement }, table.NowMs + StayMs, cancel).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is not (OutOfMemoryException or OperationCanceledException))
        {
            // The application's SaveChanges may fail here, for example if it requires a current user. The relay works without an
            // announcement.
            OutboxLog.NotAnnounced(log, outbox, fault.Message);
        }
    }

    private readonly record struct Sighting(long FirstMs, long LastMs);
}
