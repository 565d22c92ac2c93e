using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The consensus log of one workflow method run, as far as this node has received it. Each entry refers to its predecessor, and competing
/// planners can create several branches. This class links the entries that have arrived completely, finds the committed branch, and tracks
/// the highest term (Paxos ballot). A commit marker is a <c>CommitMarker</c> cell, which says that a quorum has confirmed an entry. Some
/// entries are never committed. An entry's rank is its term, followed by its number.
/// </summary>
internal sealed class EntryChain
{
    private readonly WorkflowCells _run;

    // The entries that have arrived completely, together with all of their predecessors. The other entries are in `_unlinked`.
    private readonly Dictionary<Subkey, JournalEntry> _linked = [];
    private readonly SortedSet<Subkey> _unlinked = [];
    private readonly List<JournalEntry> _committed = [];

    // The commit markers whose entries haven't been assigned to the committed branch or to a lost one yet.
    private readonly SortedSet<Subkey> _unresolvedMarkers = [];
    private readonly SortedDictionary<Subkey, JournalEntry> _lost = [];
    private CommittedEntry? _highestMarker;
    private bool _hasNewCells;

    public EntryChain(WorkflowCells run)
    {
        _run = run;
        CellKind[] kinds = [CellKind.Term, CellKind.JournalEntry, CellKind.CommitMarker];
        foreach (var cell in kinds.SelectMany(run.OfKind)) OnCell(cell.Key);
    }

    /// <summary>The highest term in any of the run's cells.</summary>
    public Term Term { get; private set; }

    /// <summary>The linked entry with the highest rank, or null. It may be uncommitted.</summary>
    public JournalEntry? Head { get; private set; }

    /// <summary>The winning branch, up to its last committed entry. Entry number n is at index n - 1.</summary>
    public IReadOnlyList<JournalEntry> Committed => _committed;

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
    public bool IsMissingCommittedEntry => _unresolvedMarkers.Count > 0;

    public long HeldBytes => MemoryAccount.PerJournal + ((long)(_linked.Count + _unlinked.Count) * MemoryAccount.PerJournalEntry);

    public JournalEntry? Find(Subkey key) => _linked.GetValueOrDefault(key);

    public void OnCell(in CellKey key)
    {
        if (key.Kind == CellKind.Term) Term = Term.Max(Term, Term.Of(key.Subkey));
        if (key.Kind == CellKind.JournalEntry && !_linked.ContainsKey(key.Subkey)) _unlinked.Add(key.Subkey);
        if (key.Kind == CellKind.CommitMarker) OnCommitMarker(key.Subkey);
        _hasNewCells |= key.Kind is CellKind.JournalEntry or CellKind.CommitMarker or CellKind.Chunk;
    }

    /// <summary>Links the entries that have arrived since the last call, and updates the committed branch.</summary>
    public EntryChain Refresh()
    {
        if (!_hasNewCells) return this;
        _hasNewCells = false;
        foreach (var key in _unlinked.ToList())
        {
            if (TryLink(key)) _unlinked.Remove(key);
        }

        if (_highestMarker is { } marker) AdvanceCommitted(Find(marker.EntryKey));
        return this;
    }

    public bool IsCommitted(JournalEntry entry) => entry.Number <= _committed.Count && _committed[entry.Number - 1] == entry;

    private CommittedEntry MarkerAt(Subkey key) => CommittedEntry.Of(_run.Find(CellKind.CommitMarker, key)!);

    private void OnCommitMarker(Subkey key)
    {
        var marker = MarkerAt(key);
        _unresolvedMarkers.Add(key);
        Term = Term.Max(Term, marker.Rank.Term);
        if (_highestMarker is not { } highest || (marker.Rank, marker.Id).CompareTo((highest.Rank, highest.Id)) > 0)
            _highestMarker = marker;
    }

    // Makes `last` the end of the committed branch, and records the entries that other markers have committed as lost.
    private void AdvanceCommitted(JournalEntry? last)
    {
        IsBehind = last is null;
        if (last is null) return;
        var added = WalkToCommitted(last).Reverse().ToList();
        var sharedCount = last.Number - added.Count;
        if (sharedCount < _committed.Count || added.Exists(entry => _lost.ContainsKey(entry.Key))) SwitchBranch(sharedCount);
        _committed.AddRange(added);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _committed.Count == last.Number && _committed[^1] == last,
                "the committed branch has no gap and ends at the highest commit marker");
        }

        foreach (var key in _unresolvedMarkers.ToList())
        {
            if (Find(MarkerAt(key).EntryKey) is not { } marked) continue;
            _unresolvedMarkers.Remove(key);

            // This adds the entries to `_lost`, and stops at the first entry that is already there.
            foreach (var entry in WalkToCommitted(marked).TakeWhile(entry => _lost.TryAdd(entry.Key, entry)))
                HasForked |= IsIrrevocable(entry);
        }
    }

    private void SwitchBranch(int sharedCount)
    {
        _committed.RemoveRange(sharedCount, _committed.Count - sharedCount);
        _unresolvedMarkers.UnionWith(_run.OfKind(CellKind.CommitMarker).Select(static cell => cell.Key.Subkey));
        _lost.Clear();
        HasForked = false;
    }

    // Walks back from an entry until it reaches the committed branch.
    private IEnumerable<JournalEntry> WalkToCommitted(JournalEntry? entry)
    {
        for (; entry is not null && !IsCommitted(entry); entry = Find(entry.PreviousKey)) yield return entry;
    }

    private bool IsIrrevocable(JournalEntry entry) =>
        entry.IsDecision && StoredDecision.Of(_run, entry).Decision.Commands.Any(static command => command.IsIrrevocable);

    private bool TryLink(Subkey key)
    {
        var (entry, body) = JournalEntry.Of(_run.Find(CellKind.JournalEntry, key)!);
        if ((entry.Number > 1 && Find(entry.PreviousKey) is null) || !_run.HasAllChunks(body)) return false;
        _linked[key] = entry;
        Term = Term.Max(Term, entry.Rank.Term);
        if (Head is null || (entry.Rank, entry.Id).CompareTo((Head.Rank, Head.Id)) > 0) Head = entry;
        return true;
    }
}
