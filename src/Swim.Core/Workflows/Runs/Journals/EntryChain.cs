using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Journals;

/// <summary>
/// The consensus log of one workflow method run, as far as this node has received it. Each entry refers to its predecessor, and competing
/// planners can create several branches. This class links the entries that have arrived completely, finds the committed branch, and tracks
/// the highest term (Paxos ballot). A commit marker is a cell which says that a quorum has confirmed an entry. Some entries are never
/// committed.
/// </summary>
internal sealed class EntryChain
{
    private readonly WorkflowCells _root;

    // The entries that have arrived completely, together with all of their predecessors. The other entries are in `_unlinked`.
    private readonly Dictionary<Subkey, JournalEntry> _linked = [];
    private readonly SortedSet<Subkey> _loose = [];
    private readonly List<JournalEntry> _firm = [];

    // The commit markers whose entries haven't been assigned to the committed branch or to a lost one yet.
    private readonly SortedSet<Subkey> _unplacedMarks = [];
    private readonly SortedDictionary<Subkey, JournalEntry> _lost = [];
    private FirmEntry? _highestMark;
    private bool _hasNews;

    public EntryChain(WorkflowCells root)
    {
        _root = root;
        CellKind[] kinds = [CellKind.Term, CellKind.JournalEntry, CellKind.FirmEntry];
        foreach (var cell in kinds.SelectMany(root.OfKind)) OnCell(cell.Key);
    }

    /// <summary>The highest term in any of the run's cells.</summary>
    public Term Term { get; private set; }

    /// <summary>The linked entry with the highest rank, or null. It may be uncommitted.</summary>
    public JournalEntry? Head { get; private set; }

    /// <summary>The winning branch, up to its last committed entry. Entry number n is at index n - 1.</summary>
    public IReadOnlyList<JournalEntry> Firm => _firm;

    /// <summary>
    /// The entries that were committed on other branches. There are none unless consensus was violated, for example by lost disks.
    /// </summary>
    public IEnumerable<JournalEntry> Lost => _lost.Values;

    /// <summary>
    /// True if an entry in <see cref="Lost"/> has done something irrevocable, such as making a call or finishing the run.
    /// </summary>
    public bool HasForked { get; private set; }

    /// <summary>True while the entry of the highest commit marker hasn't arrived.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>True if an entry that was committed in any term hasn't arrived. A forced cancellation may have skipped it.</summary>
    public bool LacksFirmEntry => _unplacedMarks.Count > 0;

    public long HeldBytes => HeldMemory.OfJournal + ((long)(_linked.Count + _loose.Count) * HeldMemory.OfJournalEntry);

    public JournalEntry? Find(Subkey key) => _linked.GetValueOrDefault(key);

    public void OnCell(in CellKey key)
    {
        if (key.Kind == CellKind.Term) Term = Term.Max(Term, Term.Of(key.Subkey));
        if (key.Kind == CellKind.JournalEntry && !_linked.ContainsKey(key.Subkey)) _loose.Add(key.Subkey);
        if (key.Kind == CellKind.FirmEntry) OnMark(key.Subkey);
        _hasNews |= key.Kind is CellKind.JournalEntry or CellKind.FirmEntry or CellKind.Chunk;
    }

    /// <summary>Links the entries that have arrived since the last call, and updates the committed branch.</summary>
    public EntryChain Refresh()
    {
        if (!_hasNews) return this;
        _hasNews = false;
        foreach (var key in _loose.ToList())
        {
            if (TryLink(key)) _loose.Remove(key);
        }

        if (_highestMark is { } mark) FollowMarks(Find(mark.EntryKey));
        return this;
    }

    public bool IsFirm(JournalEntry entry) => entry.Number <= _firm.Count && _firm[entry.Number - 1] == entry;

    private FirmEntry MarkAt(Subkey key) => FirmEntry.Of(_root.Find(CellKind.FirmEntry, key)!);

    private void OnMark(Subkey key)
    {
        var mark = MarkAt(key);
        _unplacedMarks.Add(key);
        Term = Term.Max(Term, mark.Rank.Term);
        if (_highestMark is not { } highest || (mark.Rank, mark.Id).CompareTo((highest.Rank, highest.Id)) > 0) _highestMark = mark;
    }

    // Makes `last` the end of the committed branch, and records the entries that other markers have committed as lost.
    private void FollowMarks(JournalEntry? last)
    {
        IsBehind = last is null;
        if (last is null) return;
        var added = Branch(last).Reverse().ToList();
        var shared = last.Number - added.Count;
        if (shared < _firm.Count || added.Exists(entry => _lost.ContainsKey(entry.Key))) SwitchBranch(shared);
        _firm.AddRange(added);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _firm.Count == last.Number && _firm[^1] == last,
                "the committed branch has no gap and ends at the highest commit marker");
        }
        foreach (var key in _unplacedMarks.ToList())
        {
            if (Find(MarkAt(key).EntryKey) is not { } marked) continue;
            _unplacedMarks.Remove(key);
            foreach (var entry in Branch(marked).TakeWhile(entry => _lost.TryAdd(entry.Key, entry))) HasForked |= HasActed(entry);
        }
    }

    private void SwitchBranch(int shared)
    {
        _firm.RemoveRange(shared, _firm.Count - shared);
        _unplacedMarks.UnionWith(_root.OfKind(CellKind.FirmEntry).Select(static cell => cell.Key.Subkey));
        _lost.Clear();
        HasForked = false;
    }

    // Walks back from an entry until it reaches the committed branch.
    private IEnumerable<JournalEntry> Branch(JournalEntry? entry)
    {
        for (; entry is not null && !IsFirm(entry); entry = Find(entry.PreviousKey)) yield return entry;
    }

    private bool HasActed(JournalEntry entry) =>
        entry.IsDecision && StoredDecision.Of(_root, entry).Decision.Commands.Any(static one => one.IsIrrevocable);

    private bool TryLink(Subkey key)
    {
        var (entry, body) = JournalEntry.Of(_root.Find(CellKind.JournalEntry, key)!);
        if ((entry.Number > 1 && Find(entry.PreviousKey) is null) || !_root.IsWhole(body)) return false;
        _linked[key] = entry;
        Term = Term.Max(Term, entry.Rank.Term);
        if (Head is null || (entry.Rank, entry.Id).CompareTo((Head.Rank, Head.Id)) > 0) Head = entry;
        return true;
    }
}
