using Swim.Client.Handlers;
using Swim.Node.Grpc;

namespace Swim.Node.Embedding;

/// <summary>
/// Connects an application's handlers to the node in the same process. It exchanges the same messages as a remote worker, but without a
/// socket.
/// </summary>
internal sealed class LocalLink(EmbeddedNode node, WorkerState worker) : INodeLink
{
    public bool IsRemote => false;

    public async Task<string> ConnectAsync(
        IAsyncEnumerable<V1.WorkerMessage> outgoing, Action<V1.NodeMessage> onMessage, CancellationToken cancel)
    {
        node.Worker = worker;
        var service = new WorkersService(await node.Parts.WaitAsync(cancel).ConfigureAwait(false));
        return await service.ServeInProcessAsync(outgoing, onMessage, cancel).ConfigureAwait(false);
    }
}
