using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>The virtual CPU time that a simulated node's work takes.</summary>
/// <param name="Message">The time to send one message, or to receive one and store its contents.</param>
/// <param name="Cell">The time to write one cell (a unit of replicated state), including the planning that leads to it.</param>
internal sealed record ProcessorCosts(TimeSpan Message, TimeSpan Cell);

/// <summary>
/// Simulates the CPU that runs a node's state kernel, for runs in which work takes time. Inputs wait in a queue while the processor is
/// busy. As in the real loop, each turn then handles a batch of the waiting inputs.
/// </summary>
internal sealed class SimProcessor(ProcessorCosts costs, Timeline timeline, int node, ProcessLife life, Action endTurn)
{
    private const int TurnInputsMax = 64;

    private readonly Queue<(int Messages, Action Handle)> _pendingInputs = [];
    private long _freeAtTicks;
    private bool _isTurnScheduled;

    /// <summary>The number of messages sent and received.</summary>
    public long Messages { get; private set; }

    /// <summary>The number of cells written.</summary>
    public long Cells { get; private set; }

    /// <summary>Queues an input that contains the given number of messages.</summary>
    public void Enqueue(int messages, Action handle)
    {
        _pendingInputs.Enqueue((messages, handle));
        if (!_isTurnScheduled) BeginWhenFree();
    }

    /// <summary>Accounts for work, which delays the next turn.</summary>
    public void Spend(int messages, int cells)
    {
        Messages += messages;
        Cells += cells;
        _freeAtTicks = Math.Max(_freeAtTicks, timeline.Ticks) + (messages * costs.Message.Ticks) + (cells * costs.Cell.Ticks);
    }

    private void BeginWhenFree()
    {
        _isTurnScheduled = true;
        WhenFree(Begin);
    }

    private void Begin()
    {
        var inputs = new Action[Math.Min(_pendingInputs.Count, TurnInputsMax)];
        for (var at = 0; at < inputs.Length; at++)
        {
            (var messages, inputs[at]) = _pendingInputs.Dequeue();
            Spend(messages, cells: 0);
        }

        WhenFree(() => Finish(inputs));
    }

    private void Finish(Action[] inputs)
    {
        foreach (var handle in inputs) handle();
        endTurn();
        _isTurnScheduled = false;
        if (_pendingInputs.Count > 0) BeginWhenFree();
    }

    private void WhenFree(Action action) => timeline.At(_freeAtTicks, new SimEvent(EventKind.TurnEnd, node, life, default, action));
}
