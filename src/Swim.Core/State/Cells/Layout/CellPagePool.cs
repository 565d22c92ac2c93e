using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>A slice of a large array (a slab) that has space for <see cref="Rows"/> cells.</summary>
internal readonly record struct CellPage(CellRow[] Slab, int Offset)
{
    /// <summary>The number of cells in a page. All pages have the same size, so any returned page can be reused.</summary>
    public const int Rows = 16;
}

/// <summary>
/// Allocates the pages in which a node's buckets store their cells. Pages are cut from pinned arrays (slabs) without references, which the
/// garbage collector neither copies nor scans. Slabs double in size so that few are allocated, because allocating a pinned array has to
/// wait while the collector works on the old generation.
/// </summary>
internal sealed class CellPagePool
{
    private const int SlabRowsMax = 1_024 * CellPage.Rows;
    private const int SharedDetachedRows = 4 * CellPage.Rows;

    // Shrinking must free enough to matter, and must move few enough pages to fit into one turn.
    private const int FreePagesToShrink = 64;
    private const int MovedPagesMax = 2_048;

    private static readonly TimeSpan IdleTimeToShrink = TimeSpan.FromSeconds(10);

    private readonly Stack<CellPage> _freePages = [];
    private CellRow[] _slab = [];
    private int _usedSlabRows;
    private int _pageCount;

    // The last time at which shrinking wasn't worthwhile, or at which the pool last shrank.
    private long _busyAtTicks;
    private bool _isShrinking;

    // The pages that the latest removed workflows share, and the number of their unused rows.
    private (CellPages? Pages, int FreeRows) _detached;

    /// <summary>The shared payloads from which similar payloads are stored as differences.</summary>
    public PayloadTemplates Templates { get => field ??= new(); private init; }

    /// <summary>
    /// Creates a pool for exactly this many cells that will soon be garbage. Its array isn't pinned, so it is collected cheaply.
    /// </summary>
    public CellPagePool CreateDetached(int rows) => new() { Templates = Templates, _slab = new CellRow[rows] };

    /// <summary>
    /// Returns pages outside the pool with room for this many cells, which several removed workflows share. A removed workflow is usually
    /// in the oldest generation, so whatever it refers to is promoted although both are garbage. Sharing keeps those objects few.
    /// </summary>
    public CellPages ReserveDetached(int rows)
    {
        if (_detached.Pages is null || rows > _detached.FreeRows)
        {
            var capacity = Math.Max(rows, SharedDetachedRows);
            _detached = (new CellPages(CreateDetached(capacity)), capacity);
        }

        _detached.FreeRows -= rows;
        return _detached.Pages!;
    }

    /// <summary>Returns a page, whose content is undefined.</summary>
    public CellPage Rent()
    {
        if (_freePages.TryPop(out var page)) return page;
        if (_usedSlabRows == _slab.Length)
        {
            var rows = Math.Clamp(_slab.Length * 2, CellPage.Rows, SlabRowsMax);
            (_slab, _usedSlabRows) = (GC.AllocateUninitializedArray<CellRow>(rows, pinned: true), 0);
        }

        _pageCount++;
        _usedSlabRows += CellPage.Rows;
        return new CellPage(_slab, _usedSlabRows - CellPage.Rows);
    }

    /// <summary>
    /// Takes back a page that is no longer read. While the pool shrinks, old pages are discarded so that their slabs can be collected.
    /// </summary>
    public void Return(CellPage page)
    {
        if (!_isShrinking) _freePages.Push(page);
    }

    /// <summary>Releases the slabs to the runtime once most pages have been free for a while, as they are after a burst.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="buckets">All buckets that hold pages. They move their cells to new slabs.</param>
    public void ShrinkIfIdle(Now now, IEnumerable<Bucket> buckets)
    {
        var inUse = _pageCount - _freePages.Count;
        if (_freePages.Count < Math.Max(FreePagesToShrink, 4 * inUse) || inUse > MovedPagesMax) _busyAtTicks = now.Ticks;
        if (now.Since(_busyAtTicks) < IdleTimeToShrink) return;
        _freePages.Clear();
        _freePages.TrimExcess();
        (_slab, _usedSlabRows, _pageCount, _busyAtTicks) = ([], 0, 0, now.Ticks);
        _isShrinking = true;
        foreach (var bucket in buckets) bucket.MoveToNewPages();
        _isShrinking = false;
    }
}
