using Grpc.Core;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>Draws the call ID for a caller that has sent none, and takes another one if the planner asks for that.</summary>
internal static class OrderedCalls
{
    private const int DrawsMax = 3;

    /// <summary><paramref name="ask"/> is given an ID, and whether that was only just drawn.</summary>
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
