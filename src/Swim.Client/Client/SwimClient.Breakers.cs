using Swim.V1;

namespace Swim.Client;

/// <content>Contains the calls that inspect and close circuit breakers.</content>
public sealed partial class SwimClient
{
    /// <summary>Closes a circuit breaker on every node, so that its waiting tasks start without a probe.</summary>
    /// <remarks>
    /// The breaker opens again if the failures continue. You can safely repeat the call. See docs/guide/circuit-breakers.md.
    /// </remarks>
    /// <param name="category">The breaker's case-sensitive category.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// The result for each node. <see cref="CloseBreakerResponse.Complete"/> is <see langword="false"/> if a node is unreachable.
    /// </returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<CloseBreakerResponse> CloseBreakerAsync(string category, string @namespace = "", CancellationToken cancel = default)
    {
        Transactions.Reject("close a circuit breaker");
        var request = new CloseBreakerRequest { Namespace = @namespace, Category = category };
        return _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).CloseBreakerAsync(request, call), TimeSpan.Zero, cancel);
    }

    internal Task<GetReportsResponse> GetReportsAsync(GetReportsRequest request, CancellationToken cancel) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).GetReportsAsync(request, call), TimeSpan.Zero, cancel);
}
