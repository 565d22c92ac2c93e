using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Caches what is paused: the whole cluster (as after a restore), or individual pools and handlers. The pauses are cells in the system
/// bucket, which holds cluster-wide state, and are reread whenever that bucket changes.
/// </summary>
internal sealed class ClusterPause(CellStore store)
{
    public static readonly CellKey Key = new(SystemCells.Id, CellKind.ClusterPaused, default);

    private long _version;
    private Snapshot _snapshot = new(IsOn: false, new PoolPauses([]), Frame: null);

    /// <summary>True while the whole cluster is paused.</summary>
    public bool IsOn => Read().IsOn;

    public PoolPauses Pools => Read().Pools;

    /// <summary>
    /// The cells of all active pauses, or null if there are none. Repair attaches them to its messages, because a node must receive a pause
    /// no later than the work that it blocks.
    /// </summary>
    public DeltaFrame? Frame => Read().Frame;

    public static byte[] Encode(bool isOn) => CellPayloads.Write((ref writer) => writer.Write(isOn));

    private Snapshot Read()
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return _snapshot;
        _version = bucket.Version;
        var system = bucket.Find(SystemCells.Id);
        var cell = system?.Find(Key.Kind, Key.Subkey);
        var isOn = cell is not null && CellPayloads.Read(cell, static (ref from) => from.ReadBoolean());
        var pools = new PoolPauses([.. system?.OfKind(CellKind.PoolPaused) ?? []]);
        IReadOnlyList<Cell> active = isOn ? [cell!, .. pools.Cells] : pools.Cells;
        return _snapshot = new(isOn, pools, active.Count > 0 ? DeltaFrame.Repair(Buckets.System, active, null) : null);
    }

    private sealed record Snapshot(bool IsOn, PoolPauses Pools, DeltaFrame? Frame);
}
