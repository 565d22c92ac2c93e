using Swim.Core.Cells;
using Swim.Core.Replication;

namespace Swim.Core.Sealing;

/// <summary>
/// Creates and drives the background components that maintain a node's history files, to which finished workflows are archived. They write,
/// verify, repair, compact and delete the files, and expire their content.
/// </summary>
internal sealed class HistoryKeeper
{
    private readonly CellStore _store;
    private readonly Replicator _replicator;
    private readonly Expiry _expiry;
    private readonly Rewriter _rewriter;
    private readonly Scrubber _scrubber;
    private readonly FileRemover _remover;
    private readonly Mender _mender;
    private readonly UnreadableExpiry _unreadable;

    public HistoryKeeper(ReplicaCall call, CellStore store, Replicator replicator, MemoryRoom room, SealingRules rules)
    {
        var (jobs, loads) = (replicator.Jobs, replicator.Loads);
        (_store, _replicator) = (store, replicator);
        Sealer = new Sealer(call, store, rules, jobs, loads);
        _expiry = new Expiry(call, store, replicator.Collector, jobs, loads);
        _rewriter = new Rewriter(call, store, room, loads);
        _scrubber = new Scrubber(call, store, jobs, loads.Options);
        _remover = new FileRemover(call, store, room, jobs, loads.Options);
        _mender = new Mender(call, store, replicator, jobs);
        _unreadable = new UnreadableExpiry(call, store, replicator);
    }

    public Sealer Sealer { get; }

    public HistoryLook Look => new(
        _store.History.All.Count, _store.History.Bytes, _store.Buckets.Sum(static bucket => (long)(bucket.Sealed?.Sums.Workflows ?? 0)))
    {
        PacksRead = _replicator.Loads.LoadedCount,
        DamagedFiles = _replicator.Jobs.DamagedCount,
        PacksLost = _mender.LostCount,
    };

    /// <summary>Lets each component do its periodic work.</summary>
    public void Tend()
    {
        Sealer.Tend();
        if (_store.History.All.Count > 0) TendFiles();
        _remover.Tend();
    }

    private void TendFiles()
    {
        _replicator.Loads.Tend();
        _mender.Tend();
        _unreadable.Tend();
        _expiry.Tend();

        // The compactor waits for a running scan, which would count an unarchived workflow both in memory and in its file.
        if (!_store.History.IsMemoryScanned) _rewriter.Tend();
        _scrubber.Tend();
    }
}

/// <summary>Statistics about a node's history files, which hold its archived workflows.</summary>
/// <param name="Files">The number of files.</param>
/// <param name="Bytes">The total size of the files.</param>
/// <param name="Workflows">The number of finished workflows in the files.</param>
public sealed record HistoryLook(int Files, long Bytes, long Workflows)
{
    /// <summary>The number of archive entries (workflow trees) that have been loaded into memory since startup.</summary>
    public long PacksRead { get; init; }

    /// <summary>The number of files that have been found damaged since startup.</summary>
    public long DamagedFiles { get; init; }

    /// <summary>The number of archive entries that couldn't be read since startup, and were requested from the other owners.</summary>
    public long PacksLost { get; init; }
}
