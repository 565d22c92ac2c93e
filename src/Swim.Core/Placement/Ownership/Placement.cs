using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Ring;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Ownership;

/// <summary>
/// Who owns what, as this node sees it at one moment: the ring over all members that neither have left nor leave, and who of them is down.
/// Immutable but for a cache; used by one loop. A Dead member keeps its place on the ring, so a crash moves no data.
/// </summary>
public sealed class Placement
{
    private readonly NodeId[]?[] _acting = new NodeId[]?[Buckets.CountOfAll];
    private readonly MembersSnapshot _members;
    private readonly Dictionary<NodeId, MemberRecord> _byId;
    private SortedSet<NodeId> _off = [];
    private SortedSet<NodeId> _flapping = [];
    private IReadOnlyDictionary<NodeId, BucketSet> _lacking = NoneLacking;

    private Placement(NodeId self, MembersSnapshot members, BucketMap map)
    {
        Self = self;
        Map = map;
        _members = members;
        _byId = new Dictionary<NodeId, MemberRecord>(members.Members);
        LiveMembers = members.Members.Values.Count(member => member.IsOnRing && (member.Id == self || member.IsLive));
    }

    /// <summary>For <see cref="WithLacking"/>, where every member has its buckets.</summary>
    internal static IReadOnlyDictionary<NodeId, BucketSet> NoneLacking { get; } = new Dictionary<NodeId, BucketSet>();

    /// <summary>This node.</summary>
    public NodeId Self { get; }

    /// <summary>The ring.</summary>
    public BucketMap Map { get; }

    /// <summary>Members on the ring that are believed to be up, this node among them unless it leaves.</summary>
    public int LiveMembers { get; }

    /// <summary>The boot counter of this node.</summary>
    public ulong Epoch => EpochOf(Self);

    /// <summary>Every member that is up, but for this node, ascending.</summary>
    public IEnumerable<NodeId> LivePeers => field ??=
        [.. _members.Members.Values.Where(member => member.IsLive && member.Id != Self).Select(member => member.Id)];

    /// <summary>Every other member that may hold something, down or not: those on the ring and those that leave.</summary>
    public IEnumerable<NodeId> OtherHolders => field ??=
        [.. _members.Members.Values.Where(member => member.State != MemberState.Left && member.Id != Self).Select(member => member.Id)];

    /// <summary>
    /// How many owners make level K: min(2, members), down or not. A node that takes all others for dead does not promise with its one disk what two were
    /// asked for.
    /// </summary>
    public int AcksForK => Math.Clamp(Map.Members.Length, 1, 2);

    /// <summary>Who has a place on the ring by <paramref name="members"/>, ascending, and which of them is the centre.</summary>
    public static RingMember[] RingOf(NodeId self, MembersSnapshot members)
    {
        var ring = members.Members.Values
            .Where(member => member.IsOnRing || (member.Id == self && !member.Meta.IsLeaving))
            .Select(static member => member.AsRingMember)
            .ToArray();
        if (CentreOf(members) is not { } centre) return ring;
        var place = Array.FindIndex(ring, member => member.Id == centre.Id);
        ring[place] = ring[place] with { CentreShare = centre.Meta.CentreShare };
        return ring;
    }

    // The lowest ID of those that ask for it. Nobody while a member is too old, down or not: that one would make another ring for ever.
    private static MemberRecord? CentreOf(MembersSnapshot members)
    {
        var all = members.Members.Values;
        var first = all.FirstOrDefault(static member => member.IsOnRing && member.Meta.CentreShare > 0);
        var counts = first is not null && all.All(static member => member.State == MemberState.Left || member.Meta.Level >= LanguageLevel.OfCentre);
        return counts ? first : null;
    }

    /// <summary>The placement for <paramref name="members"/>, all of whom are on the ring that should be.</summary>
    public static Placement Build(ulong clusterId, int replicas, NodeId self, MembersSnapshot members, Placement? previous) =>
        Build(clusterId, replicas, self, members, RingOf(self, members), previous);

    /// <summary>
    /// The placement for <paramref name="members"/> on the ring of <paramref name="ring"/>, ascending, which may be behind; keeps the ring of
    /// <paramref name="previous"/> where nothing about it changed.
    /// </summary>
    public static Placement Build(ulong clusterId, int replicas, NodeId self, MembersSnapshot members, RingMember[] ring, Placement? previous)
    {
        var map = previous is not null && previous.Map.Members.SequenceEqual(ring) ? previous.Map : BucketMap.Build(clusterId, ring, replicas);
        return new Placement(self, members, map);
    }

    /// <summary>True when this node leaves: it owns nothing and hands over what it holds.</summary>
    public bool IsLeaving => _byId.TryGetValue(Self, out var self) && self.Meta.IsLeaving;

    /// <summary>True when this node has announced that it takes no more tasks.</summary>
    internal bool IsDraining => Find(Self)?.Meta.IsDraining == true;

    /// <summary>The same, but for members whose clocks are off: they hold what they own and act for nothing.</summary>
    public Placement WithOff(IEnumerable<NodeId> off)
    {
        SortedSet<NodeId> set = [.. off];
        return set.SetEquals(_off) ? this : Copy(set, _flapping);
    }

    /// <summary>
    /// The same, but for members that are still copying these buckets: they act for them, behind the home owners that are not.
    /// </summary>
    internal Placement WithLacking(IReadOnlyDictionary<NodeId, BucketSet> lacking) =>
        ReferenceEquals(lacking, _lacking) ? this : new(Self, _members, Map) { _off = _off, _flapping = _flapping, _lacking = lacking };

    private Placement Copy(SortedSet<NodeId> off, SortedSet<NodeId> flapping) =>
        new(Self, _members, Map) { _off = off, _flapping = flapping, _lacking = _lacking };

    /// <summary>The same, but for members that die and come back again and again: they own what they own, and run new tasks only where nobody else can.</summary>
    public Placement WithFlapping(SortedSet<NodeId> flapping) =>
        HasFlapping(flapping) ? this : Copy(_off, flapping);

    /// <summary>True when just those flap.</summary>
    public bool HasFlapping(SortedSet<NodeId> flapping) => flapping.SetEquals(_flapping);

    /// <summary>The members that die and come back again and again, ascending; never changes.</summary>
    public IReadOnlySet<NodeId> Flapping => _flapping;

    /// <summary>True for a member that dies and comes back again and again.</summary>
    public bool IsFlapping(NodeId node) => _flapping.Contains(node);

    /// <summary>True for a member that is Dead, has left or was never heard of. A node is never down to itself.</summary>
    public bool IsDown(NodeId node) => node != Self && !(_byId.TryGetValue(node, out var member) && member.IsLive);

    /// <summary>The members known to have left for good.</summary>
    public IEnumerable<NodeId> LeftMembers => _members.Members.Values.Where(member => member.State == MemberState.Left).Select(static member => member.Id);

    /// <summary>True for a member known to have left for good; a stranger has not.</summary>
    public bool HasLeft(NodeId node) => _members.StateOf(node) == MemberState.Left;

    /// <summary>What people call the member; its id where it has no name or is a stranger.</summary>
    public string NameOf(NodeId node) => _byId.TryGetValue(node, out var member) && member.Meta.Name.Length > 0 ? member.Meta.Name : node.ToString();

    /// <summary>
    /// True where the member's life with that boot counter is over, and had said that it takes no more tasks: it was stopped, it did not
    /// die. The member may have started again since, and may be this node.
    /// </summary>
    public bool WasStopped(NodeId node, ulong epoch)
    {
        if (!_byId.TryGetValue(node, out var member)) return false;
        if (member.Epoch == epoch) return node != Self && !member.IsLive && member.Meta.IsDraining;
        return _members.StoppedEpochs.Of(node).Contains(epoch);
    }

    /// <summary>True for a dead member at whose address another one runs now, as after a start with an empty directory.</summary>
    internal bool IsReplaced(NodeId node) => Find(node) is { State: MemberState.Dead, Meta: var dead }
        && _members.Live.Any(live => (live.Meta.Host, live.Meta.GrpcPort, live.Meta.UdpPort) == (dead.Host, dead.GrpcPort, dead.UdpPort));

    /// <summary>The other member of a cluster of two; null in any other cluster.</summary>
    internal NodeId? Partner => Map.Members.Length == 2 && OtherHolders.Take(2).ToList() is [var other] ? other : null;

    /// <summary>What is known of a member; null for a stranger.</summary>
    public MemberRecord? Find(NodeId node) => _byId.GetValueOrDefault(node);

    /// <summary>The boot counter last heard of; 0 for a stranger.</summary>
    public ulong EpochOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.Epoch : 0;

    /// <summary>Who acts for the bucket now; the first of them plans.</summary>
    public NodeId[] ActingOwners(int bucket) => _acting[bucket] ??= FindActing(bucket);

    // Where every clock is off, somebody has to act all the same.
    private NodeId[] FindActing(int bucket)
    {
        var acting = _off.Count == 0 ? [] : Map.ActingOwners(bucket, node => IsDown(node) || _off.Contains(node), LiveMembers);
        if (acting.Length == 0) acting = Map.ActingOwners(bucket, IsDown, LiveMembers);
        if (_lacking.Count == 0 || bucket == Buckets.System || !acting.Any(Lacks)) return acting;
        return [.. acting.OrderBy(owner => Lacks(owner) || !Map.IsHomeOwner(bucket, owner))];

        bool Lacks(NodeId owner) => _lacking.GetValueOrDefault(owner)?.Contains(bucket) == true;
    }

    /// <summary>True when this node is one of <see cref="ActingOwners"/>.</summary>
    public bool Acts(int bucket) => Array.IndexOf(ActingOwners(bucket), Self) >= 0;

    /// <summary>True when every home owner of the bucket is down.</summary>
    public bool IsOrphan(int bucket)
    {
        foreach (var home in Map.HomeOwners(bucket))
        {
            if (!IsDown(home)) return false;
        }

        return true;
    }

    /// <summary>True when <paramref name="node"/> should hold the bucket: as home owner, down or not, or as stand-in; the system bucket as any member.</summary>
    public bool Holds(NodeId node, int bucket) => bucket == Buckets.System || Map.IsHomeOwner(bucket, node) || Array.IndexOf(ActingOwners(bucket), node) >= 0;

    /// <summary>True when this node should hold the bucket.</summary>
    public bool Holds(int bucket) => Holds(Self, bucket);

    /// <summary>True when this node plans the bucket's workflows (once it is ready to).</summary>
    public bool Plans(int bucket) => ActingOwners(bucket) is [var first, ..] && first == Self;

    /// <summary>Who plans a workflow of the bucket and of that language level: the first acting owner that can read it, or none.</summary>
    public NodeId PlannerOf(int bucket, int level)
    {
        foreach (var owner in ActingOwners(bucket))
        {
            if (level == 0 || LevelOf(owner) >= level) return owner;
        }

        return NodeId.None;
    }

    /// <summary>
    /// The member with the lowest language level, down or not: what needs more is not taken. Null while nobody is known.
    /// </summary>
    public MemberRecord? Lowest => field ??=
        _members.Members.Values.Where(static member => member.State != MemberState.Left).MinBy(static member => member.Meta.Level);

    /// <summary>The ephemeral member with the lowest ID, down or not; null where there is none.</summary>
    public MemberRecord? Ephemeral => _members.Members.Values.FirstOrDefault(static member => member.Meta.IsEphemeral && member.State != MemberState.Left);

    /// <summary>The language level that the member understands; 0 for a stranger.</summary>
    public int LevelOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.Meta.Level : 0;

    /// <summary>True when the member meets the need, and does not flap unless all who meet it do.</summary>
    public bool MayRun(NodeId node, TaskNeed need)
    {
        var (capabilities, level) = (ToolCatalog.CapabilitiesFor(need), Math.Max(need.Level, ToolCatalog.Find(need.Tool)?.Level ?? 0));
        return Can(node) && (!IsFlapping(node) || !_members.Members.Keys.Any(other => !IsFlapping(other) && Can(other)));

        bool Can(NodeId member) => CanRun(member) && Understands(member) && capabilities.All(_members.Members[member].Meta.Has);

        bool Understands(NodeId member) => level == 0 || LevelOf(member) >= level;
    }

    /// <summary>How far two members are apart. Those that name no zone, or no region, share one.</summary>
    public Locality Between(NodeId one, NodeId other)
    {
        if (one == other) return Locality.Node;
        if (Find(one)?.Meta is not { } here || Find(other)?.Meta is not { } there) return Locality.Any;
        if (here.Tags != there.Tags && MemberTags.RegionOf(here.Tags) != MemberTags.RegionOf(there.Tags)) return Locality.Any;
        return here.Zone == there.Zone ? Locality.Zone : Locality.Region;
    }

    /// <summary>Every member that <see cref="CanRun"/>, ascending.</summary>
    public IEnumerable<NodeId> Executors => _members.Members.Keys.Where(CanRun);

    /// <summary>The member's share relative to the others; 1 for a stranger.</summary>
    public int WeightOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.AsRingMember.EffectiveWeight : 1;

    /// <summary>How many tasks the member says to run at once; 0 for a stranger.</summary>
    public int SlotsOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.Meta.Slots : 0;

    /// <summary>True when the member <see cref="TakesTasks"/> and has slots of its own.</summary>
    public bool CanRun(NodeId node) => TakesTasks(node) && SlotsOf(node) > 0;

    /// <summary>True when the member is up, not suspected, and not draining.</summary>
    public bool TakesTasks(NodeId node) =>
        Find(node) is { Meta.IsDraining: false } member && (member.State == MemberState.Alive || node == Self);
}
