using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Tracks the writer IDs that this node has seen in any bucket, to tell which of them are superseded and can be removed from causal
/// contexts (the sets of writes that replicas have seen). A writer ID consists of a family (a hash of its node's ID) and a birth (the time
/// at which the node took it). It is superseded once a later ID of its family is known, or its node has been removed or has left.
/// </summary>
/// <remarks>
/// Mistakes only cost work. If an ID is missing here, its entries stay in the contexts longer. If two nodes share a family, their entries
/// are learned again. The registry isn't persisted, because the stored contexts rebuild it.
/// </remarks>
internal sealed class WriterIdRegistry
{
    /// <summary>The maximum number of births that are kept for one family. The latest are kept.</summary>
    public const int BirthsMax = 256;

    /// <summary>The maximum number of families. The IDs of further families never count as superseded.</summary>
    public const int FamiliesMax = 65_536;

    private readonly SortedDictionary<ulong, SortedSet<ulong>> _birthsByFamily = [];
    private readonly SortedSet<NodeId> _departedNodes = [];

    /// <summary>
    /// The time up to which this node has received everything that any member stored, as last computed by the garbage collector. It is zero
    /// until the node has repaired with every member.
    /// </summary>
    public HlcTimestamp Horizon { get; set; }
    // The ID that was added last, which saves a lookup for consecutive frames of one writer.
    private ulong _lastAdded;

    /// <summary>Records that a writer ID exists.</summary>
    public void Add(ulong writer)
    {
        if (writer == _lastAdded || WriterId.BirthOf(writer) == 0) return;
        _lastAdded = writer;
        var family = WriterId.FamilyOf(writer);
        if (!_birthsByFamily.TryGetValue(family, out var births))
        {
            if (_birthsByFamily.Count >= FamiliesMax) return;
            _birthsByFamily[family] = births = [];
        }

        if (births.Add(WriterId.BirthOf(writer)) && births.Count > BirthsMax) births.Remove(births.Min);
    }

    /// <summary>Records the frame's writer ID, and those in its causal context.</summary>
    public void Add(DeltaFrame frame)
    {
        if (frame.Writer != 0) Add(frame.Writer);
        if (frame.Context is null) return;
        foreach (var writer in frame.Context.Vector.Keys) Add(writer);
    }

    /// <summary>
    /// Records a node's removal as a fictitious writer ID born at that time, which supersedes all of the node's earlier IDs.
    /// </summary>
    public void OnNodeRemoved(NodeId node, long unixMs) => Add(WriterId.Of(WriterId.FamilyOf(node), WriterId.BirthAt(unixMs)));

    /// <summary>Updates the set of nodes that have left. Each node that is new in the set counts as removed now.</summary>
    public void SetDepartedNodes(IEnumerable<NodeId> departed, long nowUnixMs)
    {
        var previous = _departedNodes.ToList();
        _departedNodes.Clear();
        _departedNodes.UnionWith(departed);
        foreach (var node in _departedNodes.Except(previous)) OnNodeRemoved(node, nowUnixMs);
    }

    /// <summary>Returns the newest known ID of a family, or 0. It can be the fictitious ID that marks the node's removal.</summary>
    public ulong NewestOf(ulong family) => _birthsByFamily.TryGetValue(family, out var births) ? WriterId.Of(family, births.Max) : 0;

    /// <summary>
    /// Returns when an ID was superseded, which is the birth of the next ID in its family. Returns null if the ID is still in use, as far
    /// as this node knows.
    /// </summary>
    public HlcTimestamp? SupersededAt(ulong writer) =>
        SuccessorOf(writer) is var next && next == 0 ? null : WriterId.TimeOf(WriterId.BirthOf(next));

    /// <summary>Returns the ID that superseded this one, or 0 if it is still in use.</summary>
    public ulong SuccessorOf(ulong writer)
    {
        var (family, birth) = (WriterId.FamilyOf(writer), WriterId.BirthOf(writer));
        if (!_birthsByFamily.TryGetValue(family, out var births) || births.Max <= birth) return 0;
        return WriterId.Of(family, births.GetViewBetween(birth + 1, WriterId.BirthMax).Min);
    }

    /// <summary>Returns true if the ID is known to be no longer in use.</summary>
    public bool IsSuperseded(ulong writer) => SuccessorOf(writer) != 0;
}
