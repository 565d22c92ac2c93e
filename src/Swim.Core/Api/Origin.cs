using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>Identifies where the reply to a forwarded command goes: the requesting node, and the number that it gave the request.</summary>
internal readonly record struct Origin(NodeId Node, long Request)
{
    /// <summary>True if the command came from this node's own API, so that the reply is delivered within the turn.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Sends the reply. A null reply is ignored, because it means that the handler replies later.</summary>
    public void Answer(ReplicaCall call, Reply? reply)
    {
        if (reply is not null) call.Send(Node, new ForwardAnswer(Request, reply), IsOwn);
    }
}
