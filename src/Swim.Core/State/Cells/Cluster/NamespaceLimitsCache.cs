using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Caches the namespaces that have limits. The limits are cells in the system bucket, which holds cluster-wide state, and are reread
/// whenever that bucket changes.
/// </summary>
internal sealed class NamespaceLimitsCache
{
    private readonly SortedDictionary<string, NamespaceLimits> _limitsByName = new(StringComparer.Ordinal);
    private long _bucketVersion;

    public static CellKey KeyOf(string name) => new(SystemCells.Id, CellKind.NamespaceLimits, new Subkey(StableHash.Of(name)));

    public IReadOnlyDictionary<string, NamespaceLimits> Read(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return _limitsByName;
        _bucketVersion = bucket.Version;
        _limitsByName.Clear();
        var cells = bucket.Find(SystemCells.Id)?.OfKind(CellKind.NamespaceLimits) ?? [];
        foreach (var limits in cells.Select(static cell => CellPayloads.Read(cell, NamespaceLimits.Read))
            .Where(static candidate => candidate.HasAnyLimit))
            _limitsByName[limits.Name] = limits;
        return _limitsByName;
    }
}
