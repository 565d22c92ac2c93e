using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Indexes a bucket's possibly unfinished workflows that have a reusable job key (one that several workflows can use over time), by the
/// key's placement hash (<c>keyPlace</c>). Every change to such a workflow adds it, and code that finds it finished removes it. A lookup
/// therefore costs the same however often the key has been used.
/// </summary>
internal sealed class KeyIndex
{
    private readonly Dictionary<ulong, SortedSet<WorkflowId>> _idsByKeyPlace = [];

    public bool Contains(ulong keyPlace) => _idsByKeyPlace.ContainsKey(keyPlace);

    /// <summary>Returns true if no other workflow in memory can have this workflow's key.</summary>
    public bool HasOnly(WorkflowCells cells) => _idsByKeyPlace.GetValueOrDefault(cells.KeyPlace) is { Count: 1 } ids && ids.Min == cells.Id
        // A workflow whose key isn't reusable is missing from this index. It has the key's hash as the first half of its ID instead.
        && cells.OwningBucket!.WorkflowsAt(cells.KeyPlace).Count == 0;

    /// <summary>Returns a copy of the IDs with this key, in ascending order.</summary>
    public List<WorkflowId> Of(ulong keyPlace) => _idsByKeyPlace.TryGetValue(keyPlace, out var ids) ? [.. ids] : [];

    public void Add(ulong keyPlace, WorkflowId id)
    {
        if (!_idsByKeyPlace.TryGetValue(keyPlace, out var ids)) _idsByKeyPlace[keyPlace] = ids = [];
        ids.Add(id);
    }

    public void Remove(ulong keyPlace, WorkflowId id)
    {
        if (_idsByKeyPlace.TryGetValue(keyPlace, out var ids) && ids.Remove(id) && ids.Count == 0) _idsByKeyPlace.Remove(keyPlace);
    }
}
