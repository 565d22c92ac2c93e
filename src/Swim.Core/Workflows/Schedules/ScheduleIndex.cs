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

    private readonly SortedSet<(ulong Scope, ListPlace Place)> _ordered = [];
    private readonly Dictionary<WorkflowId, Entry> _entries = [];

    // A change is reported before the schedule's cells are stored, so the schedule is indexed only when the next page is requested.
    private readonly SortedSet<WorkflowId> _changed = [];

    public void OnChanged(WorkflowId id) => _changed.Add(id);

    public void Remove(WorkflowId id)
    {
        _changed.Remove(id);
        if (!_entries.Remove(id, out var entry)) return;
        _ordered.Remove((StableHash.Of(entry.Namespace), entry.Place));
        if (entry.DeclaredByLabel is { } label) _ordered.Remove((StableHash.Of(label), entry.Place));
    }

    /// <summary>Returns the positions of the schedules that the list selects.</summary>
    public IEnumerable<ListPlace> Select(ListSchedulesCommand list)
    {
        foreach (var id in _changed.ToList()) Update(id);
        var label = list.DeclaredBy.Length > 0 ? DeclaredByPrefix + list.DeclaredBy : null;
        var scope = StableHash.Of(label ?? list.Namespace);
        return
            from key in _ordered.GetViewBetween((scope, list.After), (scope, End))
            let entry = _entries[key.Place.Id]
            where key.Place > list.After && entry.Name.Contains(list.NamePart, StringComparison.OrdinalIgnoreCase)
            where label is null ? entry.Namespace == list.Namespace : entry.DeclaredByLabel == label
            select key.Place;
    }

    private void Update(WorkflowId id)
    {
        Remove(id);
        if (store.Find(id) is not { Submission: { } head } cells || StoredSchedule.Of(cells) is not { } stored) return;
        var labels = cells.BytesOf(stored.Definition) is { } definition ? CanonicalWorkflow.LabelsOf(definition.Span) : [];
        var label = labels.FirstOrDefault(static text => text.StartsWith(DeclaredByPrefix, StringComparison.Ordinal));
        var entry = _entries[id] = new Entry(head.Namespace, label, new ListPlace(cells.Created, id), stored.Name);
        _ordered.Add((StableHash.Of(head.Namespace), entry.Place));
        if (label is not null) _ordered.Add((StableHash.Of(label), entry.Place));
    }

    private readonly record struct Entry(string Namespace, string? DeclaredByLabel, ListPlace Place, string Name);
}
