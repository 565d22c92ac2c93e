using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Keeps the schedules of each scope in list order, so that a page of a list reads only its own entries. A scope is a namespace, or the
/// label of the application that has declared the schedules. The index is updated lazily, when a page is requested.
/// </summary>
internal sealed class ScheduleIndex(CellStore store)
{
    private const string DeclaredByPrefix = "declared-by=";

    private static readonly ListPlace End = new(default, new WorkflowId(ulong.MaxValue, ulong.MaxValue));

    private readonly SortedSet<Key> _ordered = [];
    private readonly Dictionary<WorkflowId, Entry> _entries = [];

    // A change is reported before the schedule's cells are stored, so the schedule is indexed only when the next page is requested.
    private readonly SortedSet<WorkflowId> _changed = [];

    public void OnChanged(WorkflowId id) => _changed.Add(id);

    public void Remove(WorkflowId id)
    {
        _changed.Remove(id);
        if (!_entries.Remove(id, out var entry)) return;
        _ordered.Remove(new(StableHash.Of(entry.Namespace), entry.Place, entry));
        if (entry.DeclaredByLabel is { } label) _ordered.Remove(new(StableHash.Of(label), entry.Place, entry));
    }

    /// <summary>Returns the schedules that the list selects.</summary>
    public IEnumerable<Entry> Select(ListSchedulesCommand list)
    {
        foreach (var id in _changed.ToList()) Update(id);
        var label = list.DeclaredBy.Length > 0 ? DeclaredByPrefix + list.DeclaredBy : null;
        var scope = StableHash.Of(label ?? list.Namespace);
        return
            from entry in _ordered.GetViewBetween(new(scope, list.After, null), new(scope, End, null)).Select(static key => key.Entry!)
            where entry.Place > list.After && entry.Name.Contains(list.NamePart, StringComparison.OrdinalIgnoreCase)
            where list.NamesOfTool.Length == 0 || entry.Tools.Contains(list.NamesOfTool)
            where label is null ? entry.Namespace == list.Namespace : entry.DeclaredByLabel == label
            select entry;
    }

    private void Update(WorkflowId id)
    {
        Remove(id);
        if (store.Find(id) is not { Submission: { } head } cells || StoredSchedule.Of(cells) is not { } stored) return;
        var labels = cells.BytesOf(stored.Definition) is { } definition ? CanonicalWorkflow.LabelsOf(definition.Span) : [];
        var label = labels.FirstOrDefault(static text => text.StartsWith(DeclaredByPrefix, StringComparison.Ordinal));
        var entry = _entries[id] = new(head.Namespace, label, new ListPlace(cells.Created, id), stored.Name, stored.Tools, stored.By.Name);
        _ordered.Add(new(StableHash.Of(head.Namespace), entry.Place, entry));
        if (label is not null) _ordered.Add(new(StableHash.Of(label), entry.Place, entry));
    }

    /// <summary>What a list can learn about a schedule without decoding it.</summary>
    internal sealed record Entry(
        string Namespace, string? DeclaredByLabel, ListPlace Place, string Name, IReadOnlyList<string> Tools, string SavedBy);

    // A key without an entry is a bound of a search.
    private readonly record struct Key(ulong Scope, ListPlace Place, Entry? Entry) : IComparable<Key>
    {
        public int CompareTo(Key other) => (Scope, Place).CompareTo((other.Scope, other.Place));
    }
}
