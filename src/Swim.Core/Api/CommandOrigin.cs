using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>Identifies where the reply to a forwarded command goes: the requesting node, and the number that it gave the request.</summary>
internal readonly record struct CommandOrigin(NodeId Node, long Request)
{
    /// <summary>True if the command came from this node's own API, so that the reply is delivered within the turn.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Sends the reply. A null reply is ignored, because it means that the handler replies later.</summary>
    public void SendReply(TurnContext turn, Reply? reply)
    {
        if (reply is not null) turn.Send(Node, new ForwardAnswer(Request, reply), IsLocal);
    }
}
