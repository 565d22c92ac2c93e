using Google.Protobuf;
using Grpc.Core;
using Swim.Node.Grpc;
using Swim.Node.Http;
using Swim.Node.Serving;

namespace Swim.Node.Api.Local;

/// <summary>Performs the calls of the HTTP API on a node in this process, and waits for the node if it is still starting.</summary>
internal sealed class LocalTarget(Task<IApiNode> startingNode) : IApiTarget
{
    private static ApiMethod Watch => ApiMethods.Named(nameof(WorkflowsService.WatchWorkflow));

    public async Task<IMessage> CallAsync(ApiMethod method, IMessage request, HttpCall call)
    {
        var node = await startingNode.WaitAsync(call.CancellationToken).ConfigureAwait(false);
        return await method.CallAsync(node, request, call).ConfigureAwait(false);
    }

    public async Task WatchAsync(V1.WatchWorkflowRequest request, IServerStreamWriter<V1.WatchWorkflowResponse> responses, HttpCall call)
    {
        var node = await startingNode.WaitAsync(call.CancellationToken).ConfigureAwait(false);
        await Watch.StreamAsync(node, request, responses, call).ConfigureAwait(false);
    }
}
