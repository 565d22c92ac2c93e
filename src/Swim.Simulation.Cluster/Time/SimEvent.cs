namespace Swim.Simulation.Time;

/// <summary>The kind of an event in a simulated run. It is included in the trace hash.</summary>
internal enum EventKind : byte
{
    /// <summary>A UDP packet arrives.</summary>
    Datagram = 1,

    /// <summary>A frame arrives on a stream between two nodes.</summary>
    Frame,

    /// <summary>A push-pull request (an exchange of member lists), its response or its failure arrives.</summary>
    PushPull,

    /// <summary>A timer of the membership core is due.</summary>
    MembershipTimer,

    /// <summary>A timer of the state kernel is due.</summary>
    StateTimer,

    /// <summary>An update passes between the membership core and the state kernel, such as a new member list.</summary>
    Members,

    /// <summary>A record is passed to the log.</summary>
    Append,

    /// <summary>A sync of the log completes.</summary>
    Synced,

    /// <summary>An attempt finishes.</summary>
    TaskEnd,

    /// <summary>A client sends a command or receives a reply.</summary>
    Client,

    /// <summary>An injected fault starts or ends.</summary>
    Fault,

    /// <summary>A node starts.</summary>
    Start,

    /// <summary>A ping over gRPC, its response or its failure arrives.</summary>
    StreamPing,

    /// <summary>A worker acts, or a message passes between it and its node.</summary>
    Worker,

    /// <summary>A turn (a batch of inputs) of the state kernel ends, or starts on a simulated CPU.</summary>
    TurnEnd,

    /// <summary>An operation on history files runs, or its result arrives.</summary>
    History,
}

/// <summary>An action that is scheduled on the <c>Timeline</c>, to run at one instant of virtual time.</summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="Node">The index of the affected node, or -1 if there is none.</param>
/// <param name="Life">
/// The process that the event belongs to. The event is dropped if that process has ended, and waits while it is paused. If null, the event
/// always runs.
/// </param>
/// <param name="Bytes">The data to add to the trace hash, in addition to the time, node and kind.</param>
/// <param name="Run">The action to run.</param>
internal readonly record struct SimEvent(EventKind Kind, int Node, ProcessLife? Life, ReadOnlyMemory<byte> Bytes, Action Run);
