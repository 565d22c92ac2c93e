using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What one node's state or scheduling core says to another's.</summary>
public abstract record PeerMessage
{
    /// <summary>Which stream carries it: frames of one lane keep their order, lanes do not wait for each other.</summary>
    public virtual PeerLane Lane => PeerLane.State;

    /// <summary>Which core of the receiver takes it.</summary>
    public virtual bool IsForScheduler => false;

    /// <summary>
    /// True for the few kinds that each workflow causes: they may share a turn of the state core. Any other kind has a turn to itself,
    /// and so may forget, drop or compare cells.
    /// </summary>
    internal virtual bool JoinsTurn => false;
}

/// <summary>The streams between two nodes.</summary>
public enum PeerLane : byte
{
    /// <summary>Cells, repair, forwarded commands.</summary>
    State = 0,

    /// <summary>Credits, dispatches, results.</summary>
    Tasks = 1,
}

/// <summary>Send <paramref name="Message"/> to <paramref name="To"/>, which may be this node itself. May be lost, never answered by the host.</summary>
public sealed record SendToPeer(NodeId To, PeerMessage Message) : Output;

/// <summary>
/// Append <paramref name="Record"/>, which tells of <paramref name="Buckets"/>, to the log; the core counts positions from 1 and is told by <c>OnPersisted</c>.
/// </summary>
public sealed record Persist(ReadOnlyMemory<byte> Record, TouchedBuckets Buckets) : Output
{
    /// <summary>True where a checkpoint is due after this record, however short the log is.</summary>
    public bool WantsCheckpoint { get; init; }

    /// <summary>How many of its cells this node has written.</summary>
    internal int OwnCells { get; init; }
}
