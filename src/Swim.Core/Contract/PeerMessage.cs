using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The base type of the messages between nodes, other than membership packets. The receiver passes a message either to its state core,
/// which stores and plans workflows, or to its scheduler core, which runs attempts.
/// </summary>
internal abstract record PeerMessage
{
    /// <summary>The stream that carries the message. Messages in one lane stay in order, and one lane never waits for another.</summary>
    public virtual PeerLane Lane => PeerLane.State;

    /// <summary>True if the receiver's scheduler core handles the message, and false if its state core does.</summary>
    public virtual bool IsForScheduler => false;

    /// <summary>
    /// True if the message may share a turn (a batch of inputs with one log record) with other inputs. This applies to the few kinds of
    /// messages that every workflow causes. Any other message gets its own turn, so its handler can delete or compare stored data without
    /// seeing writes that aren't in a log record yet.
    /// </summary>
    internal virtual bool JoinsTurn => false;
}

/// <summary>Identifies one of the independent streams between two nodes.</summary>
internal enum PeerLane : byte
{
    /// <summary>Carries replicated state, repair messages and forwarded commands.</summary>
    State = 0,

    /// <summary>Carries slot credits, task dispatches and results.</summary>
    Tasks = 1,
}

/// <summary>
/// Tells the host to send <paramref name="Message"/> to the node <paramref name="To"/>, which may be the local node. The message may be
/// lost, and the host never reports whether it arrived.
/// </summary>
internal sealed record SendToPeer(NodeId To, PeerMessage Message) : Output;

/// <summary>
/// Tells the host to append <paramref name="Record"/>, which affects <paramref name="Buckets"/>, to the write-ahead log. The core numbers
/// the records from 1, and the host reports through <c>OnPersisted</c> which of them are on disk.
/// </summary>
internal sealed record Persist(ReadOnlyMemory<byte> Record, TouchedBuckets Buckets) : Output
{
    /// <summary>True if the host should write a checkpoint after this record, even if the log is still short.</summary>
    public bool WantsCheckpoint { get; init; }

    /// <summary>
    /// The number of cells (units of replicated state) in the record that this node wrote itself, rather than received from other nodes.
    /// </summary>
    internal int LocalCellCount { get; init; }
}
