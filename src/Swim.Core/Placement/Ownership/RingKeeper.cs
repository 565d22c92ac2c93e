using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Turns membership snapshots into <c>Placement</c> objects, which say which members own each bucket. Changes to the hash ring are delayed
/// by a <c>RingWindow</c>, whereas changes in which members are up or flapping (repeatedly dying and returning) take effect immediately. An
/// instance must be used by one thread only.
/// </summary>
/// <param name="self">The ID of this node.</param>
/// <param name="clusterId">The cluster ID, which seeds the ring.</param>
/// <param name="replicas">The number of home owners of each bucket.</param>
/// <param name="settings">The delays for ring changes, and the thresholds for flapping.</param>
internal sealed class RingKeeper(NodeId self, ulong clusterId, int replicas, RingSettings settings)
{
    private readonly RingWindow _window = new(settings.Quiet, settings.WaitMax, settings.AloneAfter);
    private readonly FlapWatch _flaps = new(settings.FlapFalls, settings.FlapWithin, settings.FlapQuiet);
    private MembersSnapshot _members = MembersSnapshot.Empty;
    private PlacementView? _placement;

    /// <summary>Gets the number of times that the ring was rebuilt.</summary>
    public int Rounds => _window.Rounds;

    /// <summary>Gets the number of times that the ring was rebuilt without the agreement of other nodes.</summary>
    public int RoundsAlone => _window.RoundsAlone;

    /// <summary>Gets a value indicating whether the current members form a different ring than the ring in use.</summary>
    public bool Waits => _window.Waits;

    /// <summary>Returns the placement for a new membership snapshot.</summary>
    public PlacementView OnMembers(Now now, MembersSnapshot members)
    {
        _members = members;
        _flaps.OnMembers(now, members);
        return BuildPlacement(now);
    }

    /// <summary>
    /// Returns a new placement if a delayed ring change has become due or a member has stopped flapping. Otherwise returns null. Call it on
    /// every tick.
    /// </summary>
    public PlacementView? OnTick(Now now) =>
        _placement is not null && (_window.IsDue(now) || !_placement.HasFlapping(_flaps.Flapping(now))) ? BuildPlacement(now) : null;

    private PlacementView BuildPlacement(Now now)
    {
        var wanted = PlacementView.RingOf(self, _members);
        var ring = _window.Follow(now, wanted, _members.IsRingAgreed, MustApplyImmediately(wanted));
        return _placement = PlacementView.Build(clusterId, replicas, self, _members, ring, _placement).WithFlapping(_flaps.Flapping(now));
    }

    // A change is applied immediately in two cases. While there are fewer members than replicas, each new member adds a copy. And this node
    // needs no agreement on its own joining or leaving, which decides what it must hand off.
    private bool MustApplyImmediately(RingMember[] wanted) =>
        _placement is { Map.Members: var inUse } && (inUse.Length < replicas || Contains(inUse, self) != Contains(wanted, self));

    private static bool Contains(ReadOnlySpan<RingMember> ring, NodeId node)
    {
        foreach (var member in ring)
        {
            if (member.Id == node) return true;
        }

        return false;
    }
}
