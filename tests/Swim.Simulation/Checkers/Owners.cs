using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>Who must hold what once all is well, worked out anew from the machines themselves and not from what any node believes.</summary>
internal sealed class Owners(Simulator cluster)
{
    private readonly SortedDictionary<NodeId, SimNode> _byId = new(cluster.Nodes.ToDictionary(node => node.Id));
    private RingMember[] _members = [];
    private BucketMap? _map;

    /// <summary>The ring of the machines there are: without those that left or leave, and those that were removed and are still down.</summary>
    public ulong RingFingerprint => Map().Fingerprint;

    /// <summary>The home owners of a run, first owner first.</summary>
    public IEnumerable<SimNode> Of(WorkflowId run) => Of(Buckets.BucketOf(run.Place));

    /// <summary>The home owners of a bucket, first owner first.</summary>
    public IEnumerable<SimNode> Of(int bucket)
    {
        foreach (var id in Map().HomeOwners(bucket).ToArray()) yield return _byId[id];
    }

    private BucketMap Map()
    {
        var members = cluster.Nodes
            .Where(node => !node.HasLeft && !node.IsLeaving && (node.IsUp || !cluster.Removed.Contains(node.Index))).Select(static node => new RingMember(node.Id, node.Zone, node.Weight)).ToArray();
        if (members.Where(member => AnnouncedShare(member.Id) > 0).OrderBy(static member => member.Id).ToList() is [var centre, ..])
            members[Array.IndexOf(members, centre)] = centre with { CentreShare = AnnouncedShare(centre.Id) };
        if (_map is not null && members.SequenceEqual(_members)) return _map;
        _members = members;
        return _map = BucketMap.Build(Simulator.ClusterId, members, cluster.Replicas);
    }

    // A mode counts from the next start on.
    private int AnnouncedShare(NodeId id) => _byId[id].Members?.Members.GetValueOrDefault(id)?.Meta.CentreShare ?? _byId[id].CentreShare;

    /// <summary>True for a home owner of a bucket.</summary>
    public bool IsHome(SimNode node, int bucket) => bucket < Buckets.Count && Map().IsHomeOwner(bucket, node.Id);

    /// <summary>What a node holds of a run; null while it holds nothing or is down.</summary>
    public static WorkflowCells? Cells(SimNode node, WorkflowId run) => node.Replica?.Find(run);

    /// <summary>Where a workflow stands whose definition is there; derived anew.</summary>
    public static RunState StateOf(WorkflowCells cells) => RunState.Of(cells, cells.Definition!);

    /// <summary>Where a run stands as a node would derive it; null while its definition is not there.</summary>
    public static RunState? State(SimNode node, WorkflowId run) =>
        Cells(node, run) is { Definition: { } definition } cells ? RunState.Of(cells, definition) : null;
}
