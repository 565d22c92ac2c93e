using Swim.V1;

namespace Swim.Client;

/// <content>Contains the call that erases deleted data from the nodes' files.</content>
public sealed partial class SwimClient
{
    /// <summary>Makes every node rewrite its files without the data of deleted workflows, and returns their progress at once.</summary>
    /// <remarks>
    /// Repeat the call with the response's request ID until no member is in progress. See docs/operations/erasure.md.
    /// </remarks>
    /// <param name="requestId">The ID of the erasure to check, or an empty string to start one.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The progress of each node. The data is gone only if <see cref="EraseDeletedResponse.Complete"/> is set.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<EraseDeletedResponse> EraseDeletedAsync(string requestId = "", CancellationToken cancel = default)
    {
        Transactions.Reject("erase deleted data");
        var request = new EraseDeletedRequest { RequestId = requestId };
        return _caller.CallAsync(
            (invoker, call) => new Cluster.ClusterClient(invoker).EraseDeletedAsync(request, call), FanOutWait, cancel);
    }
}
