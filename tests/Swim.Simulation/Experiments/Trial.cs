using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Experiments;

/// <summary>A calm cluster of equal nodes, for comparing settings under one load. Times count from when the cluster has formed.</summary>
internal sealed class Trial
{
    private static readonly TimeSpan Forming = TimeSpan.FromSeconds(8);

    private readonly SimCluster _cluster;
    private readonly Dictionary<WorkflowId, TrialRun> _runs = [];
    private readonly Prng _places;

    /// <param name="seed">The same seed gives the same arrivals, whatever the documents say.</param>
    /// <param name="nodes">How many.</param>
    /// <param name="slots">Of each.</param>
    /// <param name="service">Answers a task with the index of its node and its <c>value</c>.</param>
    public Trial(ulong seed, int nodes, int slots, Func<Trial, int, string, ToolOutcome> service)
    {
        var setups = Enumerable.Range(0, nodes).Select(index => NodeSetup.Generate(seed, index, nodes))
            .Select(drawn => drawn with { Meta = drawn.Meta with { Slots = slots, Zone = "" }, SyncMax = TimeSpan.FromMilliseconds(2) });
        _cluster = new SimCluster(seed, seed, [.. setups]);
        _places = _cluster.Draw("places");
        Chance = _cluster.Draw("service");
        _cluster.World.LogSizes = new CellLogOptions();
        _cluster.World.Tools = (node, _, arguments) => service(this, node, $"{arguments["value"]}");
        _cluster.Notices.OnNotice = (_, notice) => Note(notice as WorkflowEnded);
        foreach (var node in _cluster.Nodes) node.Start();
        _cluster.Timeline.RunUntil(Forming.Ticks);
    }

    public TimeSpan Now => _cluster.Elapsed - Forming;

    /// <summary>For the service.</summary>
    public Prng Chance { get; }

    public static ToolOutcome Success(TimeSpan after) => ToolOutcome.Succeeded(null, after);

    public static ToolOutcome Failure(string code, TimeSpan after) => ToolOutcome.Failed(code, "", retryable: true) with { Delay = after };

    /// <summary>Independent tasks that each call the service with <paramref name="message"/>, and have those JSON members too.</summary>
    public static byte[] Document(string message, int tasks, string settings)
    {
        var each = Enumerable.Range(0, tasks)
            .Select(task => $$"""{"id":"t{{task}}","tool":"builtin:echo","arguments":{"value":"{{message}}"},{{settings}}}""");
        var document = JsonNode.Parse($$"""{"name":"{{message}}","tasks":[{{string.Join(',', each)}}]}""")!;
        return WorkflowGenerator.Canonical(document.AsObject());
    }

    /// <summary>Submits the document at random times, to random nodes. The list fills while the trial runs.</summary>
    public List<TrialRun> Arrive(byte[] document, int count, TimeSpan within)
    {
        var runs = new List<TrialRun>();
        for (var left = count; left > 0; left--)
        {
            var (id, node) = (WorkflowId.FromRandom(_places.NextUInt64(), document, []), _places.Next(_cluster.Nodes.Count));
            _cluster.Post(EventKind.Client, node, _places.Between(TimeSpan.Zero, within), () =>
            {
                runs.Add(_runs[id] = new TrialRun(Now));
                _cluster.Nodes[node].Ask(new SubmitCommand(id, "default", "", document, default, AckLevel.K), static _ => { });
            });
        }

        return runs;
    }

    public void RunUntil(TimeSpan time) => _cluster.Timeline.RunUntil((Forming + time).Ticks);

    private void Note(WorkflowEnded? ended)
    {
        if (ended is { State: WorkflowState.Succeeded } && _runs.TryGetValue(ended.Workflow, out var run)) run.Took ??= Now - run.Submitted;
    }
}

/// <summary>One workflow of a trial.</summary>
internal sealed record TrialRun(TimeSpan Submitted)
{
    /// <summary>Null until it has succeeded.</summary>
    public TimeSpan? Took { get; set; }
}
