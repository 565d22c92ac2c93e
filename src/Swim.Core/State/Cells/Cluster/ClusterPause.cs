using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Caches what is paused: the whole cluster (as after a restore), or individual pools and handlers. The pauses are cells in the system
/// bucket, which holds cluster-wide state, and are reread whenever that bucket changes.
/// </summary>
internal sealed class ClusterPause(CellStore store)
{
    public static readonly CellKey Key = new(SystemCells.Id, CellKind.ClusterPaused, default);

    private long _bucketVersion;
    private Snapshot _snapshot = new(IsPaused: false, new PoolPauseTable([]), Frame: null);

    /// <summary>True while the whole cluster is paused.</summary>
    public bool IsPaused => GetSnapshot().IsPaused;

    public PoolPauseTable Pools => GetSnapshot().Pools;

    /// <summary>
    /// The cells of all active pauses, or null if there are none. Repair attaches them to its messages, because a node must receive a pause
    /// no later than the work that it blocks.
    /// </summary>
    public DeltaFrame? Frame => GetSnapshot().Frame;

    public static byte[] Encode(bool isPaused) => CellPayloads.Write((ref writer) => writer.Write(isPaused));

    private Snapshot GetSnapshot()
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return _snapshot;
        _bucketVersion = bucket.Version;
        var system = bucket.Find(SystemCells.Id);
        var cell = system?.Find(Key.Kind, Key.Subkey);
        var isPaused = cell is not null && CellPayloads.Read(cell, static (ref from) => from.ReadBoolean());
        var pools = new PoolPauseTable([.. system?.OfKind(CellKind.PoolPaused) ?? []]);
        IReadOnlyList<Cell> active = isPaused ? [cell!, .. pools.Cells] : pools.Cells;
        return _snapshot = new(isPaused, pools, active.Count > 0 ? DeltaFrame.Repair(Buckets.System, active, null) : null);
    }

    private sealed record Snapshot(bool IsPaused, PoolPauseTable Pools, DeltaFrame? Frame);
}
