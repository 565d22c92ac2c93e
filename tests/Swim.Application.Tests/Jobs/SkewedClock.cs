using Grpc.Core;
using Microsoft.Extensions.Options;

namespace Swim.Application.Tests.Jobs;

/// <summary>The nodes of a test, as a program sees them whose clock is wrong.</summary>
internal sealed class SkewedClock(ILocalNodes nodes, TimeSpan skew) : TimeProvider, ILocalNodes
{
    public string Cluster => nodes.Cluster;

    public bool HasStarted => true;

    public TimeProvider Time => this;

    public SubmitLimits SubmitLimits => nodes.SubmitLimits;

    public string? UnreachableAdvice => null;

    public static SwimClient ClientOf(SwimTestCluster cluster, TimeSpan skew)
    {
        var usual = ClientEnvironment.Of(cluster.Services);
        var options = cluster.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value;
        return new SwimClient(options, null, usual with { Nodes = new SkewedClock(usual.Nodes!, skew) });
    }

    public override DateTimeOffset GetUtcNow() => nodes.Time.GetUtcNow() + skew;

    public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed) =>
        nodes.InvokerOf(server, options, closed);

    public Guid NewGuid() => nodes.NewGuid();
}
