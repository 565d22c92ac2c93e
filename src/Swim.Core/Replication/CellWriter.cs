using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>Writes cells in this node's name. A part of the core that does not have it writes none.</summary>
internal class CellWriter(ReplicaCall call, CellStore store)
{
    /// <summary>Whether the owners have memory for more.</summary>
    public MemoryRoom Memory { get; } = new(call, store);

    protected ReplicaCall Call => call;

    protected CellStore Store => store;

    /// <summary>The stamp of the next write.</summary>
    public HlcTimestamp Tick() => store.Clock.Tick(call.Now);

    /// <inheritdoc cref="HybridLogicalClock.TimeOf"/>
    public long TimeOf(HlcTimestamp stamp) => HybridLogicalClock.TimeOf(call.Now, stamp);

    public Dot Write(CellKey key, byte[] payload) => Write(Tick(), key, payload);

    public Dot Write(HlcTimestamp stamp, CellKey key, byte[] payload) => store.Write(call.Self, stamp, key, payload);

    /// <summary>Writes a cell of the system bucket.</summary>
    public void WriteSystem(CellKey key, byte[] payload)
    {
        var stamp = Tick();
        store.Write(call.Self, stamp, dot => new Cell(key, stamp, call.Self, dot, payload), Buckets.System);
    }
}
