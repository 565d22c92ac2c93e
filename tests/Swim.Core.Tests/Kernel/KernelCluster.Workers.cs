using Swim.Core.Primitives;
using Swim.Core.Scheduling;

namespace Swim.Core.Tests.Kernel;

/// <content>Connects workers, and plays the supervisor of the nodes.</content>
internal sealed partial class KernelCluster
{
    private readonly Dictionary<NodeId, ulong> _restarts = [];

    /// <summary>Is told what a worker at the node with that number is given.</summary>
    public Action<int, AssignToWorker>? OnAssigned { get; set; }

    /// <summary>A worker says something to a node. It answers pings by itself.</summary>
    public void Say(int node, long connection, WorkerInput input)
    {
        var id = new NodeId((ulong)node);
        After(id, 0, kernel => kernel.OnWorker(NowOf(id), connection, input));
    }

    /// <summary>A dead node starts from its log, with a new boot counter. By default, all nodes learn of it at once.</summary>
    public void Reboot(int node, int[]? toldTo = null)
    {
        var id = new NodeId((ulong)node);
        _restarts[id] = _restarts.GetValueOrDefault(id) + 1;
        Restart(node, toldTo);
    }
}
