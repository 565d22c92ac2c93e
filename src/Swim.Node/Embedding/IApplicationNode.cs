using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Client;
using Swim.Node.Serving;

namespace Swim.Node.Embedding;

/// <summary>
/// Represents the node that runs inside an application. It is either a real node (<c>EmbeddedNode</c>), or the simulated cluster of a test.
/// </summary>
internal interface IApplicationNode : ILocalNodes, IHealthCheck
{
    /// <summary>A task that completes with the node that serves the routes of <c>MapSwim</c>, once that node has started.</summary>
    Task<IApiNode> Api { get; }

    /// <summary>Configures a client to use this node.</summary>
    void Configure(SwimClientOptions client);
}
