using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The workflows of one bucket that have a reusable key and may be open, by the places of their keys. Every change of such a workflow
/// adds it, and whoever finds that it has ended removes it. So a lookup costs the same however often the key was used.
/// </summary>
internal sealed class KeyIndex
{
    private readonly Dictionary<ulong, SortedSet<WorkflowId>> _byKey = [];

    public bool Has(ulong keyPlace) => _byKey.ContainsKey(keyPlace);

    /// <summary>True if no other workflow in memory can have its key.</summary>
    public bool HasOnly(WorkflowCells cells) => _byKey.GetValueOrDefault(cells.KeyPlace) is { Count: 1 } ids && ids.Min == cells.Id
        && cells.Home!.WorkflowsAt(cells.KeyPlace).Count == 0;

    /// <summary>Returns a copy, in ascending order.</summary>
    public List<WorkflowId> Of(ulong keyPlace) => _byKey.TryGetValue(keyPlace, out var ids) ? [.. ids] : [];

    public void Add(ulong keyPlace, WorkflowId id)
    {
        if (!_byKey.TryGetValue(keyPlace, out var ids)) _byKey[keyPlace] = ids = [];
        ids.Add(id);
    }

    public void Remove(ulong keyPlace, WorkflowId id)
    {
        if (_byKey.TryGetValue(keyPlace, out var ids) && ids.Remove(id) && ids.Count == 0) _byKey.Remove(keyPlace);
    }
}
