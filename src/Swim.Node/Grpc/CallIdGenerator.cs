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
internal static class CallIdGenerator
{
    private const int AttemptsMax = 3;

    /// <summary>
    /// Sends a request with a generated ID. The callback receives the ID, and a flag that is true if the ID was just generated.
    /// </summary>
    public static async Task<T> SendWithNewIdAsync<T>(IApiNode node, Func<CallId, bool, Task<T>> send)
    {
        var callId = new CallId(node.NowMs * CallId.UsPerMs, StableHash.Of(node.NewGuid().ToString()));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await send(callId, attempt == 1).ConfigureAwait(false);
            }
            catch (RpcException rejection) when (attempt < AttemptsMax && ApiErrors.CodeOf(rejection) == JobKeyServer.OutOfOrder)
            {
                callId = JobMapping.CallOf(V1.Error.Parser.ParseFrom(rejection.Trailers.GetValueBytes(ApiErrors.Trailer)).CallId);
            }
        }
    }
}
