using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Simulation.Evidence;

/// <summary>Records when clients last requested each change, whatever the response: one owner may do what another rejects.</summary>
internal sealed class RequestLog(Simulator cluster) : IObserver
{
    // No fault keeps a request on its way for longer.
    private static readonly TimeSpan RequestLifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<(WorkflowId Workflow, Type Command), TimeSpan> _lastSent = [];

    /// <summary>True if such a request for the workflow may have reached a node at or after that time.</summary>
    public bool MayHaveArrived<T>(WorkflowId workflow, TimeSpan since)
        where T : WorkflowCommand => _lastSent.TryGetValue((workflow, typeof(T)), out var sent) && sent + RequestLifetime >= since;

    public bool WasSent<T>(WorkflowId workflow)
        where T : WorkflowCommand => MayHaveArrived<T>(workflow, TimeSpan.Zero);

    public void OnCommandSent(Command command)
    {
        if (command is WorkflowCommand { IsRead: false } change) _lastSent[(change.Id, change.GetType())] = cluster.Elapsed;
    }

    // A node whose disk hangs holds back what it forwards, so a request can leave the node as late as the response does.
    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply) => OnCommandSent(command);
}
