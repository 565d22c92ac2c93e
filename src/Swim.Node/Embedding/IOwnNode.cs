using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Client;
using Swim.Node.Serving;

namespace Swim.Node.Embedding;

/// <summary>The node that an application is: a real one, or the simulated ones of a test.</summary>
internal interface IOwnNode : ILocalNodes, IHealthCheck
{
    /// <summary>What serves the routes of <c>MapSwim</c>, once it has started.</summary>
    Task<IApiNode> Api { get; }

    /// <summary>Leads a client to it.</summary>
    void Configure(SwimClientOptions client);
}
