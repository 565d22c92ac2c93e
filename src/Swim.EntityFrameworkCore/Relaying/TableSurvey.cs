using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// A cached summary of the outbox table's rows, grouped by the cluster and node that they belong to. Computing it scans the whole table, so
/// a large table is scanned less often.
/// </summary>
internal sealed class TableSurvey
{
    private const int SmallTableRows = 200;
    private const long PauseMsPerRow = 1;
    private const long PauseMsMax = 30_000;

    private long _readMs;
    private long _pauseMs;

    public List<RowGroup> Groups { get; private set; } = [];

    /// <summary>The oldest row that this cluster hasn't stored yet.</summary>
    public OldestRow? Oldest { get; private set; }

    /// <summary>When a scan that was skipped becomes due, or null if none was skipped.</summary>
    public long? DueMs { get; private set; }

    public void Invalidate() => _pauseMs = 0;

    /// <summary>Returns the alias prefixes of the waiting rows that this cluster may submit.</summary>
    public List<string> OwnPrefixes(ClusterView view) =>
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

    public async Task RenewAsync(OutboxTable table, ClusterView view, CancellationToken cancel)
    {
        DueMs = Math.Abs(table.NowMs - _readMs) < _pauseMs ? _readMs + _pauseMs : null;
        if (DueMs is not null) return;
        Groups = await table.GroupAsync(cancel).ConfigureAwait(false);
        var hasWaiting = Groups.Exists(static group => group.Kind == RowKind.Waiting);
        Oldest = hasWaiting ? await table.OldestAsync(OwnPrefixes(view), cancel).ConfigureAwait(false) : null;
        var rows = Groups.Sum(static group => group.Count);
        _readMs = table.NowMs;
        _pauseMs = rows <= SmallTableRows ? 0 : Math.Min(PauseMsMax, rows * PauseMsPerRow);
    }
}
