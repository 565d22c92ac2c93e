using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Writes cells, the units of replicated state, on behalf of this node. It gives each write this node's ID and a timestamp from the hybrid
/// logical clock. Components that don't receive a <c>CellWriter</c> can't write.
/// </summary>
internal class CellWriter(ReplicaCall call, CellStore store)
{
    /// <summary>Tells whether the owners of a bucket have enough memory for more data.</summary>
    public MemoryRoom Memory { get; } = new(call, store);

    protected ReplicaCall Call => call;

    protected CellStore Store => store;

    /// <summary>Advances the hybrid logical clock, and returns the timestamp for the next write.</summary>
    public HlcTimestamp Tick() => store.Clock.Tick(call.Now);

    /// <inheritdoc cref="HybridLogicalClock.TimeOf"/>
    public long TimeOf(HlcTimestamp stamp) => HybridLogicalClock.TimeOf(call.Now, stamp);

    public Dot Write(CellKey key, byte[] payload) => Write(Tick(), key, payload);

    public Dot Write(HlcTimestamp stamp, CellKey key, byte[] payload) => store.Write(call.Self, stamp, key, payload);

    /// <summary>Writes a cell to the system bucket, which holds cluster-wide state.</summary>
    public void WriteSystem(CellKey key, byte[] payload)
    {
        var stamp = Tick();
        store.Write(call.Self, stamp, dot => new Cell(key, stamp, call.Self, dot, payload), Buckets.System);
    }
}
