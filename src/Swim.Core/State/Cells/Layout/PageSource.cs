using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>A part of an array, for <see cref="Rows"/> cells.</summary>
internal readonly record struct CellPage(CellRow[] Slab, int From)
{
    /// <summary>How many cells a page has room for. All have the same, so that one that is given back fits whoever asks next.</summary>
    public const int Rows = 16;
}

/// <summary>
/// Gives pages to the buckets of a node, cut from arrays that grow with what is held. The runtime copies no pinned array, and looks into none of these, which have no
/// references. It is asked for few: while it goes through the old generation, whoever wants another of that kind has to step back.
/// </summary>
internal sealed class PageSource
{
    private const int SlabRowsMax = 1_024 * CellPage.Rows;

    // Shrinking must free enough to matter, and must move few enough pages to fit into one turn.
    private const int FreePagesToShrink = 64;
    private const int MovedPagesMax = 2_048;

    private static readonly TimeSpan IdleTimeToShrink = TimeSpan.FromSeconds(10);

    private readonly Stack<CellPage> _free = [];
    private CellRow[] _slab = [];
    private int _used;
    private int _pageCount;
    private long _busyAtTicks;
    private bool _isShrinking;

    public PayloadTemplates Templates { get => field ??= new(); private init; }

    /// <summary>A source for exactly so many cells that are about to go. Its array is not pinned, and dies young.</summary>
    public PageSource Detached(int rows) => new() { Templates = Templates, _slab = new CellRow[rows] };

    /// <summary>A page; what stands in it has no meaning.</summary>
    public CellPage Take()
    {
        if (_free.TryPop(out var page)) return page;
        if (_used == _slab.Length)
        {
            var rows = Math.Clamp(_slab.Length * 2, CellPage.Rows, SlabRowsMax);
            (_slab, _used) = (GC.AllocateUninitializedArray<CellRow>(rows, pinned: true), 0);
        }

        _pageCount++;
        _used += CellPage.Rows;
        return new CellPage(_slab, _used - CellPage.Rows);
    }

    /// <summary>Takes a page back that nobody reads any more.</summary>
    public void Return(CellPage page)
    {
        if (!_isShrinking) _free.Push(page);
    }

    /// <summary>Gives the arrays back to the runtime once most pages have been free for a while, as they are after a burst.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="buckets">All holders of pages. They move their cells to new arrays.</param>
    public void ShrinkIfIdle(Now now, IEnumerable<Bucket> buckets)
    {
        var inUse = _pageCount - _free.Count;
        if (_free.Count < Math.Max(FreePagesToShrink, 4 * inUse) || inUse > MovedPagesMax) _busyAtTicks = now.Ticks;
        if (now.Since(_busyAtTicks) < IdleTimeToShrink) return;
        _free.Clear();
        _free.TrimExcess();
        (_slab, _used, _pageCount, _busyAtTicks) = ([], 0, 0, now.Ticks);
        _isShrinking = true;
        foreach (var bucket in buckets) bucket.MoveToNewPages();
        _isShrinking = false;
    }
}
