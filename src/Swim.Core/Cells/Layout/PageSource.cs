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
    private readonly Stack<CellPage> _free = [];
    private CellRow[] _slab = [];
    private int _used;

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

        _used += CellPage.Rows;
        return new CellPage(_slab, _used - CellPage.Rows);
    }

    /// <summary>Takes a page back that nobody reads any more.</summary>
    public void Return(CellPage page) => _free.Push(page);
}
