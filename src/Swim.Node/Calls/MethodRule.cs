using Swim.Core.Primitives;

namespace Swim.Node.Calls;

/// <summary>Who a method is for.</summary>
internal enum Audience
{
    Nobody,

    /// <summary>Also in the clear: most probes know no TLS.</summary>
    Probes,

    /// <summary>Everybody who comes by TLS.</summary>
    Visitors,
    Users,
    UsersAndNodes,
    Nodes,
    Workers,
    Joiners,
}

/// <summary>What a method asks of its caller. An HTTP route has the rule of its gRPC method, where there is one.</summary>
internal sealed record MethodRule(string Name, Audience Audience, Role Role = Role.None)
{
    /// <summary>True if each call is in the audit trail, not only a refused one.</summary>
    public bool IsAudited => Role > Role.Read || Audience is Audience.Workers or Audience.Joiners;

    /// <summary>True if the node streams its answer to one request, for as long as the caller listens.</summary>
    public bool IsWatch { get; init; }
}
