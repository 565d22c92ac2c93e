using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Once a node has had time to notice that it is cut off from half of three or more members, it starts nothing that they have stored, no
/// run of a schedule, and no task with a limit. This checker accepts no excuse.
/// </summary>
internal sealed class MinorityHoldsBackChecker(Simulator simulator) : IChecker, IObserver, IWatcher
{
    // The manual's intervals, for a node that hears nothing from the others, and for any other broken link.
    private static readonly TimeSpan DeafNoticeTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(35);

    // A node learns within this time that another has stored its write.
    private static readonly TimeSpan AckTime = TimeSpan.FromSeconds(3);

    private readonly Dictionary<(int From, int To), TimeSpan> _cutSince = [];
    private (int Faults, bool IsHealed) _seen;
    private string? _violation;

    public string Name => "MinorityHoldsBack";

    public bool IsEventual => false;

    private FaultEvidence Evidence => simulator.Evidence;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        // Only a fault or the heal changes a link.
        if (_seen == (cluster.Faults.Count, cluster.IsHealed)) return;

        // A flapping link can be repaired and cut again between two looks.
        var repairs = cluster.Faults.Skip(_seen.Faults).OfType<MendFault>().Where(static repair => !repair.OnlyPackets).ToList();
        foreach (var link in repairs.SelectMany(static repair => repair.From.SelectMany(from => repair.To.Select(to => (from, to)))))
            _cutSince.Remove(link);
        _seen = (cluster.Faults.Count, cluster.IsHealed);
        for (var from = 0; from < cluster.Nodes.Count; from++)
        {
            for (var to = 0; to < cluster.Nodes.Count; to++)
            {
                if (cluster.Network.Cuts.Has(from, to)) _cutSince.TryAdd((from, to), cluster.Elapsed);
                else _cutSince.Remove((from, to));
            }
        }
    }

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Status || Evidence.Writes.Find(cell) is not { IsClaim: true } claim) return;

        // A link may have been repaired and cut again since the last look.
        Look(simulator);
        var planner = simulator.Nodes[node];
        if (FindOtherSide(planner) is not { } others || Owners.Cells(planner, claim.Workflow) is not { Root: { } root } cells) return;
        if (Evidence.Disruptions.Affected(node, claim.At, claim.At, Disruption.Stall | Disruption.DiskFull)) return;
        var task = cells.Definition!.Tasks[(int)cell.Key.Subkey.A];
        var fault = planner.Replica!.Internals().Planner.Waiting.OptionsOf(cells, task).Limits.Count > 0 ? "it has a limit"
            : cells.MethodRoot is not null ? null
            : Timetables.IsRunKey(root.Submission?.Key ?? "") ? "it belongs to a schedule"
            : others.Exists(other => claim.Owners.Contains(other) && HadStored(other, root, node)) ? "the other side has it"
            : null;
        if (fault is not null) _violation ??= $"at {claim.At} n{node} started {task.Id} of {cells.Id} without a majority, although {fault}";
    }

    // Returns null unless the node has long been cut off from half of its members, of which one may be running.
    private List<int>? FindOtherSide(SimNode node)
    {
        var placement = node.Replica!.Placement!;
        var members = simulator.Nodes.Where(one => placement.Find(one.Id) is { IsOnRing: true } && !placement.IsReplaced(one.Id)).ToList();
        var others = members.FindAll(other => IsLongApart(other.Index, node.Index));
        var mayBeRunning = others.Exists(other => !placement.WasStopped(other.Id, placement.EpochOf(other.Id)));
        return members.Count >= 3 && 2 * others.Count >= members.Count && mayBeRunning ? others.ConvertAll(static one => one.Index) : null;
    }

    private bool IsLongApart(int other, int node) =>
        (simulator.Network.Cuts.Has(other, node) && _cutSince.TryGetValue((other, node), out var at)
            && at + DeafNoticeTime < simulator.Elapsed)
        || Evidence.Quorums.WereApart(node, other, simulator.Elapsed - NoticeTime, simulator.Elapsed);

    private bool HadStored(int other, WorkflowCells root, int node) =>
        root.Find(CellKind.Definition, default) is { } definition && Evidence.Writes.Find(definition) is { } write
        && write.Disks.Contains(other) && write.FirstStoredAt.TryGetValue(other, out var at)
        && !Evidence.Quorums.WereApart(node, other, at + AckTime, at + AckTime);
}
