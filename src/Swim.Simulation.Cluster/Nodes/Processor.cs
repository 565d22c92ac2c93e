using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>The time that work takes a node.</summary>
/// <param name="Message">Of sending one, and of receiving one and storing what it has.</param>
/// <param name="Cell">Of writing one, with the planning that leads to it.</param>
internal sealed record ProcessorCosts(TimeSpan Message, TimeSpan Cell);

/// <summary>
/// One processor for the state kernel of a node, where work takes time: inputs wait in a queue while it is busy, and a turn takes those
/// that wait, as the real loop does.
/// </summary>
internal sealed class Processor(ProcessorCosts costs, Timeline timeline, int node, ProcessLife life, Action endTurn)
{
    private const int TurnInputsMax = 64;

    private readonly Queue<(int Messages, Action Take)> _waiting = [];
    private long _freeTicks;
    private bool _isTurnDue;

    /// <summary>How many messages it has sent and received.</summary>
    public long Messages { get; private set; }

    /// <summary>How many cells it has written.</summary>
    public long Cells { get; private set; }

    /// <summary>An input of so many messages joins the queue.</summary>
    public void Enqueue(int messages, Action take)
    {
        _waiting.Enqueue((messages, take));
        if (!_isTurnDue) BeginWhenFree();
    }

    /// <summary>The next turn waits for this work.</summary>
    public void Spend(int messages, int cells)
    {
        Messages += messages;
        Cells += cells;
        _freeTicks = Math.Max(_freeTicks, timeline.Ticks) + (messages * costs.Message.Ticks) + (cells * costs.Cell.Ticks);
    }

    private void BeginWhenFree()
    {
        _isTurnDue = true;
        WhenFree(Begin);
    }

    private void Begin()
    {
        var inputs = new Action[Math.Min(_waiting.Count, TurnInputsMax)];
        for (var at = 0; at < inputs.Length; at++)
        {
            (var messages, inputs[at]) = _waiting.Dequeue();
            Spend(messages, cells: 0);
        }

        WhenFree(() => Finish(inputs));
    }

    private void Finish(Action[] inputs)
    {
        foreach (var take in inputs) take();
        endTurn();
        _isTurnDue = false;
        if (_waiting.Count > 0) BeginWhenFree();
    }

    private void WhenFree(Action happen) => timeline.At(_freeTicks, new SimEvent(EventKind.TurnEnd, node, life, default, happen));
}
