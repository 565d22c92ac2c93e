using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>
/// Connects a worker to a node, either over gRPC or within the same process. <c>WorkerService</c> uses it to exchange messages with the
/// node.
/// </summary>
internal interface INodeLink
{
    /// <summary>Gets whether the node is in another process. If it isn't, the worker and the node can't lose contact.</summary>
    bool IsRemote { get; }

    /// <summary>
    /// Connects to the next node, and exchanges messages until the connection ends. Returns the reason why it ended. After that,
    /// <paramref name="outgoing"/> isn't read and <paramref name="onMessage"/> isn't called.
    /// </summary>
    Task<string> ConnectAsync(IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel);
}
