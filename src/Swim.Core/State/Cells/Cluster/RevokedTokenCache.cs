using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Caches the IDs of revoked access tokens. The revocations are cells in the system bucket, which holds cluster-wide state, and are reread
/// whenever that bucket changes.
/// </summary>
internal sealed class RevokedTokenCache
{
    /// <summary>The maximum number of revocations. Every member stores all of them permanently.</summary>
    public const int Max = 65_536;

    private SortedSet<ulong> _tokens = [];
    private long _bucketVersion;

    public static CellKey KeyOf(ulong token) => new(SystemCells.Id, CellKind.TokenRevoked, new Subkey(token));

    /// <summary>Returns the IDs of the revoked tokens. The returned set is never modified, so any thread can read it.</summary>
    public IReadOnlySet<ulong> Read(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return _tokens;
        _bucketVersion = bucket.Version;
        var cells = bucket.Cells.Where(static cell => cell.Key.Kind == CellKind.TokenRevoked);
        return _tokens = [.. cells.Select(static cell => cell.Key.Subkey.A)];
    }
}
