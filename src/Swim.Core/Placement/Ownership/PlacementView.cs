using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Placement;

/// <summary>
/// This node's view, at one moment, of which members own and plan each bucket. It combines the hash ring, which includes all members that
/// have neither left nor are leaving, with the knowledge of which members are down. A dead member stays on the ring, so a crash moves no
/// data.
/// </summary>
/// <remarks>
/// A bucket's home owners are the members that the ring assigns to it. Its acting owners are the home owners that are up, plus other
/// members as temporary stand-ins if too few are. The first acting owner is the planner, which schedules the bucket's workflows. An instance
/// is immutable except for its caches, and must be used by one thread only.
/// </remarks>
internal sealed class PlacementView
{
    private readonly NodeId[]?[] _actingOwnersCache = new NodeId[]?[Buckets.CountOfAll];
    private readonly MembersSnapshot _members;
    private readonly Dictionary<NodeId, MemberRecord> _byId;
    private SortedSet<NodeId> _readOnlyMembers = [];
    private SortedSet<NodeId> _flapping = [];
    private SortedSet<NodeId> _withdrawn = [];
    private IReadOnlyDictionary<NodeId, BucketSet> _missingBucketsByMember = NoMissingBuckets;
    private bool? _skipsStartingMembers;

    private PlacementView(NodeId self, MembersSnapshot members, BucketMap map, Connectivity? connectivity = null)
    {
        Self = self;
        Map = map;
        _members = members;
        _byId = new Dictionary<NodeId, MemberRecord>(members.Members);
        Connectivity = connectivity ?? new Connectivity(members);
        LiveMembers = members.Members.Values.Count(member => member.IsOnRing && !IsDown(member.Id));
    }

    /// <summary>The argument of <see cref="WithMissingBuckets"/> that means that no member is still copying a bucket.</summary>
    internal static IReadOnlyDictionary<NodeId, BucketSet> NoMissingBuckets { get; } = new Dictionary<NodeId, BucketSet>();

    /// <summary>Gets the ID of this node.</summary>
    public NodeId Self { get; }

    /// <summary>Gets the hash ring, which maps each bucket to its home owners.</summary>
    public BucketMap Map { get; }

    /// <summary>The broken links between members, and their consequences.</summary>
    internal Connectivity Connectivity { get; }

    /// <summary>True if this node is cut off, and the other members have taken over its work.</summary>
    internal bool IsDemoted => Connectivity.IsDemoted(Self);

    /// <summary>
    /// Gets the number of members on the ring that are believed to be up. It includes this node, unless this node is leaving.
    /// </summary>
    public int LiveMembers { get; }

    /// <summary>Gets this node's epoch, which increases each time the node starts.</summary>
    public ulong Epoch => EpochOf(Self);

    /// <summary>Gets all other members that are up, ordered by ID.</summary>
    public IEnumerable<NodeId> LivePeers => field ??=
        [.. _members.Members.Keys.Where(member => member != Self && !IsDown(member))];

    /// <summary>
    /// Gets all other members that may store data, whether they are up or down: the members on the ring, and the members that are leaving.
    /// </summary>
    public IEnumerable<NodeId> OtherHolders => field ??=
        [.. _members.Members.Values.Where(member => member.State != MemberState.Left && member.Id != Self).Select(member => member.Id)];

    /// <summary>
    /// Gets the number of owners that must store a write for durability level K: min(2, members). Members that are down count too, so a
    /// node that considers all peers dead doesn't claim that its single disk provides two copies.
    /// </summary>
    public int AcksForK => Math.Clamp(Map.Members.Length, 1, 2);

    /// <summary>
    /// Returns the <paramref name="members"/> that belong on the ring, ordered by ID, with the central scheduler's share filled in.
    /// </summary>
    public static RingMember[] RingOf(NodeId self, MembersSnapshot members)
    {
        var ring = members.Members.Values
            .Where(member => member.IsOnRing || (member.Id == self && !member.Meta.IsLeaving))
            .Select(static member => member.AsRingMember)
            .ToArray();
        if (FindCentre(members) is not { } centre) return ring;
        var index = Array.FindIndex(ring, member => member.Id == centre.Id);
        ring[index] = ring[index] with { CentreShare = centre.Meta.CentreShare };
        return ring;
    }

    // The central scheduler is the member with the lowest ID among those that ask for the role.
    private static MemberRecord? FindCentre(MembersSnapshot members) =>
        members.Members.Values.FirstOrDefault(static member => member.IsOnRing && member.Meta.CentreShare > 0);

    /// <summary>Builds the placement for <paramref name="members"/>, with a ring that is up to date with them.</summary>
    public static PlacementView Build(ulong clusterId, int replicas, NodeId self, MembersSnapshot members, PlacementView? previous) =>
        Build(clusterId, replicas, self, members, RingOf(self, members), previous);

    /// <summary>
    /// Builds the placement for <paramref name="members"/> with the given <paramref name="ring"/>, which must be ordered by ID and may lag
    /// behind the members. The map of <paramref name="previous"/> is reused if the ring hasn't changed.
    /// </summary>
    public static PlacementView Build(
        ulong clusterId, int replicas, NodeId self, MembersSnapshot members, RingMember[] ring, PlacementView? previous)
    {
        var map = previous is not null && previous.Map.Members.SequenceEqual(ring)
            ? previous.Map
            : BucketMap.Build(clusterId, ring, replicas);
        return new PlacementView(self, members, map);
    }

    /// <summary>
    /// Gets a value indicating whether this node is leaving the cluster. A leaving node owns no buckets, and hands off the data that it
    /// stores.
    /// </summary>
    public bool IsLeaving => _byId.TryGetValue(Self, out var self) && self.Meta.IsLeaving;

    /// <summary>True if this node has announced that it takes no more tasks.</summary>
    internal bool IsDraining => Find(Self)?.Meta.IsDraining == true;

    /// <summary>
    /// Returns a placement in which the given members can't write, because their clock is wrong or their disk is full. They still store
    /// their buckets, but they aren't acting owners.
    /// </summary>
    public PlacementView WithOff(IEnumerable<NodeId> off)
    {
        SortedSet<NodeId> set = [.. off];
        return set.SetEquals(_readOnlyMembers) ? this : Copy(set, _flapping);
    }

    /// <summary>
    /// Returns a placement in which the given members have withdrawn for lack of room. Their replicas fall behind, so they are never acting
    /// owners, even if no other owner is up.
    /// </summary>
    public PlacementView WithWithdrawn(IEnumerable<NodeId> members)
    {
        SortedSet<NodeId> set = [.. members.Where(member => !IsDown(member))];
        if (set.SetEquals(_withdrawn)) return this;
        var copy = Copy(_readOnlyMembers, _flapping);
        copy._withdrawn = set;
        return copy;
    }

    /// <summary>The members that are up, but have withdrawn for lack of room, ordered by ID.</summary>
    public IReadOnlySet<NodeId> Withdrawn => _withdrawn;

    /// <summary>Returns true if the member is down or has withdrawn, so that it stores no new writes.</summary>
    public bool IsAbsent(NodeId node) => IsDown(node) || _withdrawn.Contains(node);

    /// <summary>True if some member on the ring is down or has withdrawn.</summary>
    public bool HasAbsentMembers => LiveMembers != Map.Members.Length || _withdrawn.Count > 0;

    /// <summary>Returns a withdrawn home owner if the remaining ones are no majority, or else null.</summary>
    public NodeId? FindNeededOwner(int bucket)
    {
        if (_withdrawn.Count == 0) return null;
        var (present, withdrawn) = (0, (NodeId?)null);
        foreach (var owner in Map.HomeOwners(bucket))
        {
            if (_withdrawn.Contains(owner)) withdrawn ??= owner;
            else if (CanWrite(owner)) present++;
        }

        return 2 * present > Map.HomeOwners(bucket).Length ? null : withdrawn;
    }

    /// <summary>The results of <see cref="FindNeededOwner"/> for all buckets.</summary>
    public IReadOnlyList<NodeId> NeededOwners => field ??=
        _withdrawn.Count == 0 ? [] : [.. Enumerable.Range(0, Buckets.Count).Select(FindNeededOwner).OfType<NodeId>().Distinct()];

    /// <summary>
    /// Returns a placement in which the given members are still copying the given buckets. They remain acting owners of those buckets, but
    /// rank behind the home owners that have a complete copy.
    /// </summary>
    internal PlacementView WithMissingBuckets(IReadOnlyDictionary<NodeId, BucketSet> missingBuckets) =>
        ReferenceEquals(missingBuckets, _missingBucketsByMember)
            ? this
            : new(Self, _members, Map, Connectivity)
            {
                _readOnlyMembers = _readOnlyMembers,
                _flapping = _flapping,
                _withdrawn = _withdrawn,
                _missingBucketsByMember = missingBuckets,
            };

    private PlacementView Copy(SortedSet<NodeId> off, SortedSet<NodeId> flapping) => new(Self, _members, Map, Connectivity)
    {
        _readOnlyMembers = off,
        _flapping = flapping,
        _withdrawn = _withdrawn,
        _missingBucketsByMember = _missingBucketsByMember,
    };

    /// <summary>
    /// Returns a placement in which the given members are flapping, which means that they repeatedly die and return. They keep their
    /// buckets, but run new tasks only if no other member can.
    /// </summary>
    public PlacementView WithFlapping(SortedSet<NodeId> flapping) =>
        HasFlapping(flapping) ? this : Copy(_readOnlyMembers, flapping);

    /// <summary>Returns true if exactly these members are flapping.</summary>
    public bool HasFlapping(SortedSet<NodeId> flapping) => flapping.SetEquals(_flapping);

    /// <summary>Gets the members that repeatedly die and return, ordered by ID. The set never changes.</summary>
    public IReadOnlySet<NodeId> Flapping => _flapping;

    /// <summary>Returns true if the member repeatedly dies and returns.</summary>
    public bool IsFlapping(NodeId node) => _flapping.Contains(node);

    /// <summary>
    /// Returns true if the member is dead, has left or is unknown, or if it or this node is cut off from the other. This node never
    /// considers itself down.
    /// </summary>
    public bool IsDown(NodeId node) =>
        node != Self && (!(_byId.TryGetValue(node, out var member) && member.IsLive) || Connectivity.Separates(Self, node));

    /// <summary>Returns true if the member is up, hasn't withdrawn, and has neither a full disk nor a wrong clock.</summary>
    internal bool CanWrite(NodeId node) => !IsAbsent(node) && !_readOnlyMembers.Contains(node);

    /// <summary>Gets the members that are known to have left permanently.</summary>
    public IEnumerable<NodeId> LeftMembers =>
        _members.Members.Values.Where(member => member.State == MemberState.Left).Select(static member => member.Id);

    /// <summary>Returns true if the member is known to have left permanently. Returns false for an unknown node.</summary>
    public bool HasLeft(NodeId node) => _members.StateOf(node) == MemberState.Left;

    /// <summary>Returns the member's display name, or its ID if it has no name or is unknown.</summary>
    public string NameOf(NodeId node) =>
        _byId.TryGetValue(node, out var member) && member.Meta.Name.Length > 0 ? member.Meta.Name : node.ToString();

    /// <summary>
    /// Returns true if the member's process with that epoch has ended after announcing that it was draining, which means that it shut down
    /// gracefully instead of crashing. The member may have restarted since, and it may be this node.
    /// </summary>
    public bool WasStopped(NodeId node, ulong epoch)
    {
        if (!_byId.TryGetValue(node, out var member)) return false;
        if (member.Epoch == epoch) return node != Self && !member.IsLive && member.Meta.IsDraining;
        return _members.StoppedEpochs.Of(node).Contains(epoch);
    }

    /// <summary>
    /// Returns true if the member says that its process with that earlier epoch shut down gracefully. Unlike <see cref="WasStopped"/>, this
    /// doesn't imply that this node saw the shutdown.
    /// </summary>
    internal bool ReportsStop(NodeId node, ulong epoch) => Find(node) is { } member && member.Meta.ReportsStop(member.Epoch, epoch);

    /// <summary>
    /// Returns true if the member is dead and another member now runs at its address, as after a restart with an empty data directory.
    /// </summary>
    internal bool IsReplaced(NodeId node) => Find(node) is { State: MemberState.Dead, Meta: var dead }
        && _members.Live.Any(live => (live.Meta.Host, live.Meta.GrpcPort, live.Meta.UdpPort) == (dead.Host, dead.GrpcPort, dead.UdpPort));

    /// <summary>The other member of a two-member cluster, or null in a cluster of any other size.</summary>
    internal NodeId? Partner => Map.Members.Length == 2 && OtherHolders.Take(2).ToList() is [var other] ? other : null;

    /// <summary>Returns the member's record, or null if the member is unknown.</summary>
    public MemberRecord? Find(NodeId node) => _byId.GetValueOrDefault(node);

    /// <summary>Returns the member's latest known epoch, or 0 if the member is unknown.</summary>
    public ulong EpochOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.Epoch : 0;

    /// <summary>Returns the current acting owners of the bucket. The first of them is the planner.</summary>
    public NodeId[] ActingOwners(int bucket) => _actingOwnersCache[bucket] ??= FindActingOwners(bucket);

    // Members that can't write are treated as down, unless that would leave the bucket without any acting owner.
    private NodeId[] FindActingOwners(int bucket)
    {
        var acting = _readOnlyMembers.Count == 0
            ? []
            : Map.ActingOwners(bucket, node => !CanWrite(node), LiveMembers);
        if (acting.Length == 0) acting = Map.ActingOwners(bucket, IsAbsent, LiveMembers);
        if (!Connectivity.IsWhole) acting = [.. acting.OrderBy(owner => !Map.IsHomeOwner(bucket, owner)).ThenBy(Connectivity.RankOf)];
        if (_missingBucketsByMember.Count == 0 || bucket == Buckets.System || !acting.Any(IsMissingBucket)) return acting;

        // The sort is stable. It moves the home owners that have a complete copy to the front.
        return [.. acting.OrderBy(owner => IsMissingBucket(owner) || !Map.IsHomeOwner(bucket, owner))];

        bool IsMissingBucket(NodeId owner) => _missingBucketsByMember.GetValueOrDefault(owner)?.Contains(bucket) == true;
    }

    /// <summary>Returns true if this node is one of the bucket's <see cref="ActingOwners"/>.</summary>
    public bool Acts(int bucket) => Array.IndexOf(ActingOwners(bucket), Self) >= 0;

    /// <summary>Returns true if every home owner of the bucket is down or has withdrawn.</summary>
    public bool IsOrphan(int bucket)
    {
        foreach (var home in Map.HomeOwners(bucket))
        {
            if (!IsAbsent(home)) return false;
        }

        return true;
    }

    /// <summary>
    /// Returns true if <paramref name="node"/> should store the bucket, either as a home owner (up or down) or as a stand-in. Every member
    /// stores the system bucket.
    /// </summary>
    public bool Holds(NodeId node, int bucket) =>
        bucket == Buckets.System || Map.IsHomeOwner(bucket, node) || Array.IndexOf(ActingOwners(bucket), node) >= 0;

    /// <summary>Returns true if this node should store the bucket.</summary>
    public bool Holds(int bucket) => Holds(Self, bucket);

    /// <summary>Returns true if this node is the bucket's planner. The node may still have to become ready before it plans.</summary>
    public bool Plans(int bucket) => ActingOwners(bucket) is [var first, ..] && first == Self;

    /// <summary>Returns the bucket's planner, or <c>NodeId.None</c>.</summary>
    public NodeId PlannerOf(int bucket) => ActingOwners(bucket) is [var first, ..] ? first : NodeId.None;

    /// <summary>Returns true if the member has announced that it has started, but not yet that it has settled.</summary>
    internal bool IsStarting(NodeId node) => Find(node)?.Meta.IsStarting == true;

    /// <summary>
    /// Returns the owner of the limits in the bucket, which is its planner. A planner that is starting may be slow or unable to grant
    /// permits, so the member that would plan without it keeps the limits, unless no member has settled.
    /// </summary>
    internal NodeId LimitOwnerOf(int bucket)
    {
        var planner = PlannerOf(bucket);
        if (!IsStarting(planner) || !SkipsStartingMembers) return planner;
        var owner = ActingOwners(bucket).FirstOrDefault(MayOwnLimits, NodeId.None);
        return owner != NodeId.None ? owner : Map.Next(Buckets.PositionOf(bucket), MayOwnLimits);
    }

    // This depends on the members' levels rather than the cluster's, which a new member doesn't know yet. All must choose the same owner.
    private bool SkipsStartingMembers => _skipsStartingMembers ??=
        Lowest?.Meta.Level >= ClusterVersion.V7 && Map.Next(0, MayOwnLimits) != NodeId.None;

    private bool MayOwnLimits(NodeId node) => CanWrite(node) && !IsStarting(node);

    /// <summary>
    /// Gets the member, up or down, with the lowest language level, or null if no member is known. The cluster's level can't rise above it.
    /// </summary>
    public MemberRecord? Lowest => field ??=
        _members.Members.Values.Where(static member => member.State != MemberState.Left).MinBy(static member => member.Meta.Level);

    /// <summary>Gets the ephemeral member with the lowest ID, up or down, or null if there is none.</summary>
    public MemberRecord? Ephemeral =>
        _members.Members.Values.FirstOrDefault(static member => member.Meta.IsEphemeral && member.State != MemberState.Left);

    /// <summary>
    /// Returns true if the member can run a task with these requirements. A flapping member qualifies only if all eligible members are
    /// flapping.
    /// </summary>
    public bool MayRun(NodeId node, TaskNeed need)
    {
        var capabilities = ToolCatalog.CapabilitiesFor(need);
        return IsEligible(node) && (!IsFlapping(node) || !_members.Members.Keys.Any(other => !IsFlapping(other) && IsEligible(other)));

        bool IsEligible(NodeId member) => CanRun(member) && capabilities.All(_members.Members[member].Meta.Has);
    }

    /// <summary>
    /// Returns the narrowest scope that two members share. Members without a zone count as one zone, and members without a region as one
    /// region.
    /// </summary>
    public Locality Between(NodeId one, NodeId other)
    {
        if (one == other) return Locality.Node;
        if (Find(one)?.Meta is not { } first || Find(other)?.Meta is not { } second) return Locality.Any;
        if (first.Tags != second.Tags && MemberTags.RegionOf(first.Tags) != MemberTags.RegionOf(second.Tags)) return Locality.Any;
        return first.Zone == second.Zone ? Locality.Zone : Locality.Region;
    }

    /// <summary>Gets the members for which <see cref="CanRun"/> is true, ordered by ID.</summary>
    public IEnumerable<NodeId> Executors => _members.Members.Keys.Where(CanRun);

    /// <summary>Returns the member's weight relative to other members, or 1 if the member is unknown.</summary>
    public int WeightOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.AsRingMember.EffectiveWeight : 1;

    /// <summary>Returns the number of tasks that the member can run at once, or 0 if the member is unknown.</summary>
    public int SlotsOf(NodeId node) => _byId.TryGetValue(node, out var member) ? member.Meta.Slots : 0;

    /// <summary>Returns true if the member <see cref="TakesTasks"/> and has slots of its own.</summary>
    public bool CanRun(NodeId node) => TakesTasks(node) && SlotsOf(node) > 0;

    /// <summary>Returns true if the member is up, not suspected, not draining, and not behind a broken link.</summary>
    public bool TakesTasks(NodeId node) => Find(node) is { Meta.IsDraining: false } member
        && (node == Self || (member.State == MemberState.Alive && !Connectivity.Avoids(Self, node)));
}
