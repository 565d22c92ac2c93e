using Microsoft.Extensions.Logging;
using Swim.Core.Primitives;

namespace Swim.Node.Observability;

/// <summary>The log events about broken gRPC links, and about being cut off from other members.</summary>
internal sealed partial class LinkLog(ILogger logger)
{
    /// <summary>
    /// A member is up, but this node <see href="docs/operations/troubleshooting.md#a-link-is-broken">can't call it</see>.
    /// </summary>
    [LoggerMessage(1220, LogLevel.Warning,
        "Member {Name} ({Member}) is up, but this node can't call it at {Address}: {Problem}. Last error: {Error}")]
    public partial void Broke(string name, NodeId member, string address, string problem, string error);

    /// <summary>This node can call that member again.</summary>
    [LoggerMessage(1221, LogLevel.Information, "This node can call member {Name} ({Member}) again")]
    public partial void Recovered(string name, NodeId member);

    /// <summary>
    /// This node is <see href="docs/operations/troubleshooting.md#a-link-is-broken">cut off</see> from most members, which take over its
    /// work.
    /// </summary>
    [LoggerMessage(1222, LogLevel.Error,
        "This node is cut off from most members, which take over its work. It runs only the jobs that are submitted to it. {Links}")]
    public partial void Demoted(string links);

    /// <summary>This node is no longer cut off.</summary>
    [LoggerMessage(1223, LogLevel.Information, "This node is no longer cut off, and takes part in the cluster's work again")]
    public partial void Restored();

    /// <summary>
    /// This node <see href="docs/reference/guarantees.md#a-node-without-a-majority">holds work back</see>, because it reaches too few
    /// members.
    /// </summary>
    [LoggerMessage(1224, LogLevel.Warning, "{Description}")]
    public partial void HoldsWork(string description);

    /// <summary>This node has repaired with a majority, or has waited as long as <c>DecideAloneAfter</c> allows.</summary>
    [LoggerMessage(1225, LogLevel.Information, "This node no longer waits for a majority, and continues the work that it held back")]
    public partial void ReleasesWork();
}
