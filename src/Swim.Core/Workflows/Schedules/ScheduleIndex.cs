using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Keeps the schedules of each namespace in list order, so that a page of a list reads only its own entries. The index is updated lazily,
/// when a page is requested.
/// </summary>
internal sealed class ScheduleIndex(CellStore store)
{
    private static readonly ListPlace End = new(default, new WorkflowId(ulong.MaxValue, ulong.MaxValue));

    private readonly SortedSet<(ulong Namespace, ListPlace Place)> _ordered = [];
    private readonly Dictionary<WorkflowId, (ulong Namespace, ListPlace Place, string Name)> _keys = [];

    // A change is reported before the schedule's cells are stored, so the schedule is indexed only when the next page is requested.
    private readonly SortedSet<WorkflowId> _changed = [];

    public void OnChanged(WorkflowId id) => _changed.Add(id);

    public void Remove(WorkflowId id)
    {
        _changed.Remove(id);
        if (_keys.Remove(id, out var key)) _ordered.Remove((key.Namespace, key.Place));
    }

    /// <summary>
    /// Returns the positions of the matching schedules after the given one. The result includes any other namespace whose name has the same
    /// hash.
    /// </summary>
    public IEnumerable<ListPlace> After(string @namespace, ListPlace after, string namePart)
    {
        foreach (var id in _changed.ToList())
        {
            Remove(id);
            if (store.Find(id) is not { Submission: { } head } cells || StoredSchedule.Of(cells) is not { } stored) continue;
            var key = _keys[id] = (StableHash.Of(head.Namespace), new ListPlace(cells.Created, id), stored.Name);
            _ordered.Add((key.Namespace, key.Place));
        }

        var hash = StableHash.Of(@namespace);
        return _ordered.GetViewBetween((hash, after), (hash, End)).Select(static key => key.Place)
            .Where(place => place > after && _keys[place.Id].Name.Contains(namePart, StringComparison.OrdinalIgnoreCase));
    }
}
