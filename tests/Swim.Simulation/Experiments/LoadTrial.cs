using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Experiments;

/// <summary>What a cluster did while it was measured.</summary>
/// <param name="Elapsed">For how long, in virtual time.</param>
/// <param name="Times">Of each workflow that ended, from its submission until its caller was told.</param>
/// <param name="Sent">Messages between state kernels, by kind.</param>
/// <param name="Handled">Messages that processors paid for: each at both ends, and those of callers.</param>
/// <param name="Cells">Cells written, by all nodes.</param>
internal sealed record LoadFigures(TimeSpan Elapsed, IReadOnlyList<TimeSpan> Times, IReadOnlyDictionary<string, long> Sent, long Handled, long Cells)
{
    /// <summary>Workflows a second.</summary>
    public double Rate => Times.Count / Elapsed.TotalSeconds;

    /// <summary>The processor time of all nodes together.</summary>
    public TimeSpan WorkAt(ProcessorCosts costs) => (Handled * costs.Message) + (Cells * costs.Cell);
}

/// <summary>
/// A calm cluster of equal nodes with one processor each, and callers that each submit a workflow to a random node as soon as their last
/// one has ended.
/// </summary>
internal sealed class LoadTrial : IObserver
{
    private const int Slots = 16;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan WaitOfCall = TimeSpan.FromSeconds(20);

    private readonly SimCluster _cluster;
    private readonly Prng _callers;
    private readonly byte[] _document;
    private Dictionary<string, long> _sent = [];
    private List<TimeSpan> _times = [];
    private int _inFlight;
    private int _inFlightWanted;

    /// <summary>Forms the cluster. With <paramref name="hasCentre"/>, its first node plans everything.</summary>
    public LoadTrial(ulong seed, int nodes, bool hasCentre, ProcessorCosts costs, string document)
    {
        var setups = Enumerable.Range(0, nodes).Select(index => NodeSetup.Generate(seed, index, nodes))
            .Select(static drawn => drawn with { Meta = drawn.Meta with { Slots = Slots, Zone = "" }, SyncMax = TimeSpan.FromMilliseconds(2) });
        _cluster = new SimCluster(seed, seed, [.. setups]);
        _callers = _cluster.Draw("callers");
        _document = WorkflowGenerator.Canonical(JsonNode.Parse(document)!.AsObject());
        // A file of the log has its whole size from the start, and simulated disks are in memory.
        _cluster.World.LogSizes = new CellLogOptions { SegmentBytes = 256 << 10 };
        _cluster.World.Costs = costs;
        _cluster.World.Observers.Add(this);
        _cluster.Nodes[0].CentreShare = hasCentre ? Centre.ShareOfAll : 0;
        foreach (var node in _cluster.Nodes) node.Start();
        RunUntil(() => _cluster.Nodes.All(node => node.Replica is { IsReady: true, Placement: { } ring } && ring.Map.Members.Length == nodes));
        _cluster.Timeline.RunUntil(_cluster.Timeline.Ticks + Settling.Ticks);
    }

    /// <summary>Measures that many <paramref name="workflows"/>, after each of the <paramref name="callers"/> has had one.</summary>
    public LoadFigures Run(int callers, int workflows)
    {
        _inFlightWanted = callers;
        while (_inFlight < callers) Submit();
        Measure(() => _times.Count >= callers);
        return Measure(() => _times.Count >= workflows);
    }

    /// <summary>Measures the cluster without work, before the first <see cref="Run"/>.</summary>
    public LoadFigures Rest(TimeSpan time)
    {
        var end = _cluster.Elapsed + time;
        return Measure(() => _cluster.Elapsed >= end);
    }

    void IObserver.OnSent(int from, int to, PeerMessage message)
    {
        var kind = message.GetType().Name;
        _sent[kind] = _sent.GetValueOrDefault(kind) + 1;
    }

    private LoadFigures Measure(Func<bool> isOver)
    {
        _times = [];
        _sent = [];
        var begun = _cluster.Elapsed;
        var processors = _cluster.Nodes.Select(static node => node.Process!.State.Processor!).ToList();
        var handled = processors.Sum(static processor => processor.Messages);
        var cells = processors.Sum(static processor => processor.Cells);
        RunUntil(isOver);
        return new LoadFigures(
            _cluster.Elapsed - begun,
            _times,
            _sent,
            processors.Sum(static processor => processor.Messages) - handled,
            processors.Sum(static processor => processor.Cells) - cells);
    }

    private void RunUntil(Func<bool> isOver)
    {
        var end = _cluster.Elapsed + Patience;
        while (!isOver())
        {
            if (_cluster.Elapsed > end) throw new TimeoutException($"The simulated cluster got nowhere in {Patience}.");
            _cluster.Timeline.RunUntil(_cluster.Timeline.Ticks + Step.Ticks);
        }
    }

    private void Submit()
    {
        _inFlight++;
        var node = _cluster.Nodes[_callers.Next(_cluster.Nodes.Count)];
        var id = WorkflowId.FromRandom(_callers.NextUInt64(), _document, []);
        Ask(node, new SubmitCommand(id, "default", "", _document, default, AckLevel.K), _cluster.Elapsed);
    }

    // A caller asks again what was refused, and its time goes on.
    private void Ask(SimNode node, WorkflowCommand command, TimeSpan submitted) =>
        _cluster.Post(EventKind.Client, node.Index, _cluster.Network.Delay(), () => node.Ask(command, reply =>
        {
            if (reply is Shown { View.State: var state } && state.IsTerminal()) End(state, submitted);
            else Ask(node, reply is Submitted ? new GetCommand("default", command.Id, WaitOfCall) : command, submitted);
        }));

    private void End(WorkflowState state, TimeSpan submitted)
    {
        if (state != WorkflowState.Succeeded) throw new InvalidOperationException($"A workflow ended as {state}.");
        _times.Add(_cluster.Elapsed - submitted);
        if (--_inFlight < _inFlightWanted) Submit();
    }
}
