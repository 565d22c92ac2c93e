using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Journals;

/// <summary>The terms of a run, and those entries of its journal that have arrived whole and with all before them. Some may never be firm.</summary>
internal sealed class EntryChain
{
    private readonly WorkflowCells _root;
    private readonly Dictionary<Subkey, JournalEntry> _linked = [];
    private readonly SortedSet<Subkey> _loose = [];
    private bool _hasNews;

    public EntryChain(WorkflowCells root)
    {
        _root = root;
        foreach (var cell in root.OfKind(CellKind.Term).Concat(root.OfKind(CellKind.JournalEntry))) OnCell(cell.Key);
    }

    /// <summary>The highest term.</summary>
    public Term Term { get; private set; }

    /// <summary>The entry with the highest rank, or null.</summary>
    public JournalEntry? Head { get; private set; }

    public long HeldBytes => HeldMemory.OfJournal + ((long)(_linked.Count + _loose.Count) * HeldMemory.OfJournalEntry);

    public JournalEntry? Find(Subkey key) => _linked.GetValueOrDefault(key);

    public void OnCell(in CellKey key)
    {
        if (key.Kind == CellKind.Term) Term = Term.Max(Term, Term.Of(key.Subkey));
        if (key.Kind == CellKind.JournalEntry && !_linked.ContainsKey(key.Subkey)) _loose.Add(key.Subkey);
        _hasNews |= key.Kind is CellKind.JournalEntry or CellKind.Chunk;
    }

    /// <summary>Links what has arrived since the last call.</summary>
    public EntryChain Refresh()
    {
        if (!_hasNews) return this;
        _hasNews = false;
        foreach (var key in _loose.ToList())
        {
            if (TryLink(key)) _loose.Remove(key);
        }

        return this;
    }

    private bool TryLink(Subkey key)
    {
        var (entry, body) = JournalEntry.Of(_root.Find(CellKind.JournalEntry, key)!);
        if ((entry.Number > 1 && Find(entry.PreviousKey) is null) || !_root.IsWhole(body)) return false;
        _linked[key] = entry;
        Term = Term.Max(Term, entry.Rank.Term);
        if (Head is null || (entry.Rank, entry.Id).CompareTo((Head.Rank, Head.Id)) > 0 || InjectedBugs.Is(Mutant.LastEntryIsHead)) Head = entry;
        return true;
    }
}
