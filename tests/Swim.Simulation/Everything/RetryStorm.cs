using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;
using Swim.Simulation.Outside;

namespace Swim.Simulation.Everything;

/// <summary>
/// A client without backoff: when a node becomes slow or is cut off, it repeats one submission to that node until it is acknowledged.
/// The repeats fill the node's admission queue at the cost of a single job.
/// </summary>
internal sealed class RetryStorm(Simulator cluster, Transcript transcript)
{
    private const int StormsMax = 3;
    private const int CallsMax = 150;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(15);

    private readonly Caller _caller = new(cluster, "retry storm");
    private int _storms;

    public void OnFault(Fault fault)
    {
        int? victim = fault switch
        {
            SlowLoopFault { Delay.TotalSeconds: > 0.5 } slow => slow.Node,
            SlowDiskFault { SyncMax.TotalSeconds: > 0.5 } slow => slow.Node,
            CutFault { From: [var isolated], OnlyPackets: false } => isolated,
            _ => null,
        };
        if (victim is { } node && cluster.Nodes[node].Serves && _storms < StormsMax) Start(cluster.Nodes[node]);
    }

    private void Start(SimNode node)
    {
        var document = Documents.Job($"storm {_storms++}");
        var id = WorkflowId.FromRandom(_caller.Prng.NextUInt64(), document.Definition, []);
        transcript.Expect(id, document);
        var submit = new SubmitCommand(id, Caller.Namespace, "", document.Definition, default, AckLevel.K);
        var left = CallsMax;
        _caller.Repeat(Interval, () =>
        {
            if (left-- <= 0 || !node.Serves || !cluster.Service.Contains(node)) return false;
            node.Ask(submit, reply => left = reply is Submitted ? 0 : left);
            return true;
        });
    }
}
