using Grpc.Core;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Generates a call ID for a request that has none. A call ID starts with a timestamp, and orders the calls that use the same job key. If
/// the planner rejects the ID as out of order, the request is retried with the ID that the planner suggests.
/// </summary>
internal static class OrderedCalls
{
    private const int DrawsMax = 3;

    /// <summary>
    /// Sends a request with a generated ID. The callback receives the ID, and a flag that is true if the ID was just generated.
    /// </summary>
    public static async Task<T> DrawAndAskAsync<T>(IApiNode node, Func<CallId, bool, Task<T>> ask)
    {
        var call = new CallId(node.NowMs * CallId.UsPerMs, StableHash.Of(node.NewGuid().ToString()));
        for (var draws = 1; ; draws++)
        {
            try
            {
                return await ask(call, draws == 1).ConfigureAwait(false);
            }
            catch (RpcException refusal) when (draws < DrawsMax && ApiErrors.CodeOf(refusal) == KeyCalls.OutOfOrder)
            {
                call = JobMapping.CallOf(V1.Error.Parser.ParseFrom(refusal.Trailers.GetValueBytes(ApiErrors.Trailer)).CallId);
            }
        }
    }
}
