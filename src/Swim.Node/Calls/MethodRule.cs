using Swim.Core.Primitives;

namespace Swim.Node.Calls;

/// <summary>Specifies which kind of caller may call an API method on a node with TLS.</summary>
internal enum Audience
{
    Nobody,

    /// <summary>Health probes. They need no token and may use plaintext, because most probes don't support TLS.</summary>
    Probes,

    /// <summary>Anyone who connects over TLS, even without a token.</summary>
    Visitors,

    /// <summary>Callers whose token has the method's role.</summary>
    Users,

    /// <summary>Callers whose token has the method's role, and other nodes of the cluster.</summary>
    UsersAndNodes,

    /// <summary>Other nodes, which authenticate with a certificate.</summary>
    Nodes,

    /// <summary>Callers with a token. The service then checks that it allows them to serve their pools.</summary>
    Workers,

    /// <summary>New nodes that have a join token.</summary>
    Joiners,
}

/// <summary>
/// The access requirements of an API method, which a node checks before it reads the request. An HTTP route shares the rule of its gRPC
/// method, if it has one.
/// </summary>
internal sealed record MethodRule(string Name, Audience Audience, Role Role = Role.None)
{
    /// <summary>True if every call is written to the audit trail. Otherwise, only rejected calls are.</summary>
    public bool IsAudited => Role > Role.Read || Audience is Audience.Workers or Audience.Joiners;

    /// <summary>True if the node streams responses to a single request for as long as the caller listens.</summary>
    public bool IsWatch { get; init; }

    /// <summary>The action that the method performs within one namespace. A change without an action affects the whole cluster.</summary>
    public ActionGrants Action { get; init; }

    /// <summary>Returns true if the grants allow this method. The namespaces and tools that a request names are checked later.</summary>
    public bool IsAllowedBy(Grants grants) => Action != ActionGrants.None
        ? grants.Actions.HasFlag(Action)
        : grants.Role >= Role && (Role <= Role.Read || grants.Namespaces.Count == 0);

    /// <summary>Names what these grants lack for the method, in words that continue the sentence "This needs".</summary>
    public string RequirementFor(Grants grants) => (Action, grants.Role >= Role) switch
    {
        (ActionGrants.None, false) => $"the role {Grants.NameOf(Role)}",
        (ActionGrants.None, true) => $"the role {Grants.NameOf(Role)} for the whole cluster",
        (_, false) => $"the role {Grants.NameOf(Role)} or the action {Grants.NameOf(Action)}",
        (_, true) => $"the action {Grants.NameOf(Action)}",
    };
}
