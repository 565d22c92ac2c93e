using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// A cached summary of the outbox table's rows, grouped by the cluster and node that they belong to. Computing it scans the whole table, so
/// a large table is scanned less often.
/// </summary>
internal sealed class OutboxTableSummary
{
    private const int SmallTableRows = 200;
    private const long PauseMsPerRow = 1;
    private const long PauseMsMax = 30_000;

    private long _lastScanMs;
    private long _scanIntervalMs;

    public List<RowGroup> Groups { get; private set; } = [];

    /// <summary>The oldest row that this cluster hasn't stored yet.</summary>
    public OldestRow? Oldest { get; private set; }

    /// <summary>When a scan that was skipped becomes due, or null if none was skipped.</summary>
    public long? DueMs { get; private set; }

    public void Invalidate() => _scanIntervalMs = 0;

    /// <summary>Returns the alias prefixes of the waiting rows that this cluster may submit.</summary>
    public List<string> LocalPrefixes(ClusterView view) =>
    [
        .. Groups.Where(group => group.Kind == RowKind.Waiting && view.OwnerOf(group.Tag) == RowOwner.ThisCluster)
            .Select(static group => group.Prefix).OfType<string>().Append($"{view.Tag}").Distinct(),
    ];

    public void Clear()
    {
        Groups = [];
        Oldest = null;
        DueMs = null;
        Invalidate();
    }

    public async Task RefreshAsync(OutboxTable table, ClusterView view, CancellationToken cancel)
    {
        DueMs = Math.Abs(table.NowMs - _lastScanMs) < _scanIntervalMs ? _lastScanMs + _scanIntervalMs : null;
        if (DueMs is not null) return;
        Groups = await table.GroupAsync(cancel).ConfigureAwait(false);
        var hasWaiting = Groups.Exists(static group => group.Kind == RowKind.Waiting);
        Oldest = hasWaiting ? await table.OldestAsync(LocalPrefixes(view), cancel).ConfigureAwait(false) : null;
        var rows = Groups.Sum(static group => group.Count);
        _lastScanMs = table.NowMs;
        _scanIntervalMs = rows <= SmallTableRows ? 0 : Math.Min(PauseMsMax, rows * PauseMsPerRow);
    }
}
