using Swim.Core.Execution.Workers;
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
    private readonly Action<WorkerInput> _give;

    public WorkerStream(Timeline timeline, SimNode node, TimeSpan delay, Action<WorkerOutput> onOutput)
    {
        (_timeline, _node, _life, _delay) = (timeline, node, node.Process!.Life, delay);
        _give = node.Process.State.Connect(output => Pass(null, () =>
        {
            if (!IsCut) onOutput(output);
        }));
    }

    /// <summary>True if the connection silently drops all messages, without either side being notified.</summary>
    public bool IsCut { get; set; }

    /// <summary>
    /// True if the node's process has ended but its machine is still on, so that the worker would see a connection reset.
    /// </summary>
    public bool IsReset => _life.IsOver && _node.HasPower;

    public void Send(WorkerInput input)
    {
        if (!IsCut) Pass(_life, () => _give(input));
    }

    public void Close()
    {
        Send(new WorkerGone());
        IsCut = true;
    }

    private void Pass(ProcessLife? to, Action arrive) =>
        _timeline.After(_delay, new SimEvent(EventKind.Worker, _node.Index, to, default, arrive));
}
