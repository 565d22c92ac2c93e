using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The IDs of revoked tokens, as the system bucket has them.</summary>
internal sealed class Revocations
{
    /// <summary>Every member keeps them all, for ever.</summary>
    public const int Max = 65_536;

    private SortedSet<ulong> _tokens = [];
    private long _version;

    public static CellKey KeyOf(ulong token) => new(SystemCells.Id, CellKind.TokenRevoked, new Subkey(token));

    /// <summary>A set that is never changed, so any thread may read it.</summary>
    public IReadOnlySet<ulong> In(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return _tokens;
        _version = bucket.Version;
        var cells = bucket.Cells.Where(static cell => cell.Key.Kind == CellKind.TokenRevoked);
        return _tokens = [.. cells.Select(static cell => cell.Key.Subkey.A)];
    }
}
