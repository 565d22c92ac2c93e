using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Caches the namespaces that have limits. The limits are cells in the system bucket, which holds cluster-wide state, and are reread
/// whenever that bucket changes.
/// </summary>
internal sealed class LimitedNamespaces
{
    private readonly SortedDictionary<string, NamespaceLimits> _all = new(StringComparer.Ordinal);
    private long _version;

    public static CellKey KeyOf(string name) => new(SystemCells.Id, CellKind.NamespaceLimits, new Subkey(StableHash.Of(name)));

    public IReadOnlyDictionary<string, NamespaceLimits> In(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return _all;
        _version = bucket.Version;
        _all.Clear();
        var cells = bucket.Find(SystemCells.Id)?.OfKind(CellKind.NamespaceLimits) ?? [];
        foreach (var limits in cells.Select(static cell => CellPayloads.Read(cell, NamespaceLimits.Read)).Where(static one => one.IsAny))
            _all[limits.Name] = limits;
        return _all;
    }
}
