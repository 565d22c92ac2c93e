using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Keeps new nodes that have met only each other from founding a cluster while the seeds list another instance, which may have the old one.
/// The wait is bounded, since that instance may also be a new one that never starts.
/// </summary>
internal sealed class Founding(Roster roster, Exchange exchange, MembershipSetup setup)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private long? _sinceTicks;
    private IReadOnlySet<string>? _listed;

    public bool IsWaiting => _sinceTicks is not null;

    /// <summary>Enough members are known. Returns true if the node may serve, and otherwise begins to wait.</summary>
    public bool MayServe(Now now)
    {
        if (setup.InitialMembers == 0 || setup.Seeds.Count == 0 || exchange.HasMetReadyMember) return true;
        _sinceTicks ??= now.Ticks;
        return KnowsAllListed() || now.Since(_sinceTicks.Value) >= Patience;
    }

    /// <summary>Names that have never resolved list nobody.</summary>
    public void OnListed(SeedList? list)
    {
        if (IsWaiting) _listed = list?.Addresses ?? _listed ?? new HashSet<string>();
    }

    // Members that advertise names instead of addresses can only be counted.
    private bool KnowsAllListed()
    {
        if (_listed is null) return false;
        var known = roster.Table.Snapshot().Members.Values.Select(static member => member.Meta.GrpcAddress).ToList();
        return _listed.Overlaps(known) ? _listed.IsSubsetOf(known) : _listed.Count <= known.Count;
    }
}
