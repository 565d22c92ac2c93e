using Swim.V1;

namespace Swim.Client.Handlers;

/// <summary>How handlers reach a node: over gRPC, or within its process.</summary>
internal interface INodeLink
{
    /// <summary>False where the node is in this process, so that neither can lose the other.</summary>
    bool IsRemote { get; }

    /// <summary>One connection, to the next node in turn. Gives why it ended; nothing is read or called afterwards.</summary>
    Task<string> ConnectAsync(IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel);
}
