using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>Who asked for something: a node, and the number that it gave the request.</summary>
internal readonly record struct Origin(NodeId Node, long Request)
{
    /// <summary>True for this node's own API, which is answered within the turn.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Sends the reply, unless it is null: then it follows later.</summary>
    public void Answer(ReplicaCall call, Reply? reply)
    {
        if (reply is not null) call.Send(Node, new ForwardAnswer(Request, reply), IsOwn);
    }
}
