using Swim.Core.Cells;
using Swim.Core.Replication;

namespace Swim.Core.Sealing;

/// <summary>Puts the parts together that write, check, mend and delete this node's history files.</summary>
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

    /// <summary>Time has passed.</summary>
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

        // What it thaws during a scan would be counted both in memory and in its file.
        if (!_store.History.IsMemoryScanned) _rewriter.Tend();
        _scrubber.Tend();
    }
}

/// <summary>What a node has in history files.</summary>
/// <param name="Files">How many there are.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Workflows">The ended workflows in them.</param>
public sealed record HistoryLook(int Files, long Bytes, long Workflows)
{
    /// <summary>How many packs were brought into memory since the start.</summary>
    public long PacksRead { get; init; }

    /// <summary>How many files were found damaged since the start.</summary>
    public long DamagedFiles { get; init; }

    /// <summary>How many packs could not be read since the start, and were asked of the other owners.</summary>
    public long PacksLost { get; init; }
}
