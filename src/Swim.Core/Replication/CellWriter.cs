using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Writes cells, the units of replicated state, on behalf of this node. It gives each write this node's ID and a timestamp from the hybrid
/// logical clock. Components that don't receive a <c>CellWriter</c> can't write.
/// </summary>
internal class CellWriter(TurnContext turn, CellStore store)
{
    /// <summary>Tells whether the owners of a bucket have enough memory for more data.</summary>
    public OwnerMemoryMonitor Memory { get; } = new(turn, store);

    protected TurnContext Turn => turn;

    protected CellStore Store => store;

    /// <summary>Advances the hybrid logical clock, and returns the timestamp for the next write.</summary>
    public HlcTimestamp NextTimestamp() => store.Clock.Tick(turn.Now);

    /// <inheritdoc cref="HybridLogicalClock.WallTimeOf"/>
    public long TimeOf(HlcTimestamp timestamp) => HybridLogicalClock.WallTimeOf(turn.Now, timestamp);

    public Dot Write(CellKey key, byte[] payload) => Write(NextTimestamp(), key, payload);

    public Dot Write(HlcTimestamp timestamp, CellKey key, byte[] payload) => store.Write(turn.Self, timestamp, key, payload);

    /// <summary>Writes a cell to the system bucket, which holds cluster-wide state.</summary>
    public void WriteSystem(CellKey key, byte[] payload)
    {
        var timestamp = NextTimestamp();
        store.Write(turn.Self, timestamp, dot => new Cell(key, timestamp, turn.Self, dot, payload), Buckets.System);
    }
}
