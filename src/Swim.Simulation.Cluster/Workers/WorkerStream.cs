using Swim.Core.Scheduling;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation.Workers;

/// <summary>
/// A simulated connection between a worker and one process of a node. Messages arrive in order after a fixed delay, until the process ends
/// or the connection is cut.
/// </summary>
internal sealed class WorkerStream
{
    private readonly Timeline _timeline;
    private readonly SimNode _node;
    private readonly ProcessLife _life;
    private readonly TimeSpan _delay;
    private readonly Action<WorkerInput> _sendToNode;

    public WorkerStream(Timeline timeline, SimNode node, TimeSpan delay, Action<WorkerOutput> onOutput)
    {
        (_timeline, _node, _life, _delay) = (timeline, node, node.Process!.Life, delay);
        _sendToNode = node.Process.State.Connect(output => Transmit(IsInProcess ? _life : null, () =>
        {
            if (!IsCut) onOutput(output);
        }));
    }

    /// <summary>True if the worker is in the node's process, and so receives nothing while that is paused or after it has ended.</summary>
    public bool IsInProcess { get; init; }

    /// <summary>True if the connection silently drops all messages, without either side being notified.</summary>
    public bool IsCut { get; set; }

    /// <summary>
    /// True if the node's process has ended but its machine is still on, so that the worker would see a connection reset.
    /// </summary>
    public bool IsReset => _life.IsOver && _node.HasPower;

    public void Send(WorkerInput input)
    {
        if (!IsCut) Transmit(_life, () => _sendToNode(input));
    }

    public void Close()
    {
        Send(new WorkerGone());
        IsCut = true;
    }

    private void Transmit(ProcessLife? receiver, Action deliver) =>
        _timeline.After(_delay, new SimEvent(EventKind.Worker, _node.Index, receiver, default, deliver));
}
