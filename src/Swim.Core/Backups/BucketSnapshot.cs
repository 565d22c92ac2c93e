using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Backups;

/// <summary>
/// A bucket as it was at one moment, given out in pages: first the cells that were in memory, then the packs. Neither a cell nor a history
/// file ever changes, so it is enough to note them.
/// </summary>
internal sealed class BucketSnapshot
{
    // Packs that one job looks at, so that other reads get their turn.
    private const int PacksAtOnce = 1_024;

    private readonly int _bucket;
    private readonly long _sinceMs;
    private readonly Queue<Cell> _cells;
    private readonly Queue<PackAddress> _packs;
    private bool _isAtPacks;

    /// <summary>Of all cells, or of the <see cref="LateCells"/> where <paramref name="sinceMs"/> is not zero.</summary>
    public BucketSnapshot(int number, Bucket? bucket, long sinceMs)
    {
        (_bucket, _sinceMs) = (number, sinceMs);
        _cells = new(Chosen(bucket?.Unsealed ?? []));
        var packs = (bucket?.Sealed?.All ?? []).Where(address => sinceMs == 0 || LateCells.MayBeIn(address.File, sinceMs));
        _packs = new(packs.OrderBy(static address => (address.File.Number, address.Ordinal)));
    }

    /// <summary>True where the next page needs <see cref="NextRead"/> first.</summary>
    public bool MustRead => _cells.Count == 0 && _packs.Count > 0;

    public ReadPacks NextRead(int bytes) => new([.. _packs.Take(PacksAtOnce)], bytes);

    /// <summary>All packs of the job were readable.</summary>
    public void OnRead(PacksRead read)
    {
        _isAtPacks = true;
        foreach (var pack in read.Packs)
        {
            _packs.Dequeue();
            foreach (var cell in Chosen(pack.Cells)) _cells.Enqueue(cell);
        }
    }

    public BackupPage NextPage(PagePlace place)
    {
        var cells = new List<Cell>();
        for (var bytes = 0; bytes < DeltaFrame.CellsBytesMax && _cells.TryDequeue(out var cell); bytes += DeltaFrame.BytesOf(cell)) cells.Add(cell);
        // A submission without what has come of it is no ended workflow, wherever it was read.
        var isSealed = _isAtPacks && _sinceMs == 0;
        return new BackupPage(place, DeltaFrame.Repair(_bucket, cells, null), isSealed, IsLast: _cells.Count == 0 && _packs.Count == 0);
    }

    private IEnumerable<Cell> Chosen(IEnumerable<Cell> cells) => _sinceMs == 0 ? cells : LateCells.Of(cells, _sinceMs);
}
