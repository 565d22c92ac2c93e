using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Tells the host to remove this dead member, as <c>swim remove --force</c> does. The output is repeated until the member is removed.
/// </summary>
internal sealed record RemoveDropped(NodeId Id, string Name) : Output;

/// <summary>
/// Finds dead ephemeral members (those whose disk doesn't outlive their process) that can be removed automatically, because the hosting
/// platform has dropped them too: the seed names haven't resolved to them for a while. Being dead isn't enough, because each side of a
/// partition may grow into a majority. Only an ephemeral node makes this decision, because another node's seeds may never have listed those
/// members.
/// </summary>
internal sealed class DroppedMemberDetector(Roster roster, MembershipSetup setup)
{
    private static readonly TimeSpan ListPeriodMax = TimeSpan.FromSeconds(5);

    // After a longer gap between two lookups, the platform may have listed a member in between, so the waits start over.
    private static readonly TimeSpan GapMax = TimeSpan.FromSeconds(30);

    // The key identifies one death, so that the wait starts over if the member returns and dies again.
    private SortedDictionary<(NodeId Id, ulong Epoch, ulong Incarnation), long> _missingSinceTicks = [];
    private long _nextListTicks;
    private long _lastListTicks;

    private IEnumerable<MemberRecord> Candidates =>
        roster.Dead.Ids.Select(id => roster.Table.Find(id)!).Where(static member => member.Meta.IsEphemeral);

    /// <summary>Returns true if it is time to resolve the seeds again, and schedules the next lookup.</summary>
    public bool TryStartListing(Now now)
    {
        if (!setup.Meta.IsEphemeral || !setup.CanDiscoverPeers || now.Ticks < _nextListTicks || !Candidates.Any()) return false;
        _nextListTicks = now.Ticks + Math.Min(ListPeriodMax.Ticks, setup.RemoveDeadAfter.Ticks / 4);
        return true;
    }

    /// <summary>
    /// Handles the result of a lookup, which is null if a name couldn't be resolved. A member is removed only by a node that is listed
    /// itself and reaches most listed addresses.
    /// </summary>
    public void OnListed(SeedList? list, Now now, Outbox outbox)
    {
        var previous = now.Since(_lastListTicks) > GapMax ? [] : _missingSinceTicks;
        _missingSinceTicks = [];
        _lastListTicks = now.Ticks;
        if (!setup.Meta.IsEphemeral || list?.Addresses.Contains(setup.Meta.GrpcAddress) != true) return;
        var reachable = ReachableAddresses();
        var reachesMajority = 2 * list.Addresses.Count(reachable.Contains) > list.Addresses.Count;
        foreach (var member in Candidates)
        {
            // A dead member counts as dropped if its address isn't listed, or if a live member now has that address.
            if (list.Addresses.Contains(member.Meta.GrpcAddress) && !reachable.Contains(member.Meta.GrpcAddress)) continue;
            var death = (member.Id, member.Epoch, member.Incarnation);
            var since = _missingSinceTicks[death] = previous.GetValueOrDefault(death, now.Ticks);
            if (reachesMajority && now.Since(since) >= setup.RemoveDeadAfter) outbox.Add(new RemoveDropped(member.Id, member.Meta.Name));
        }
    }

    private HashSet<string> ReachableAddresses() =>
    [
        setup.Meta.GrpcAddress,
        .. roster.Live.Ids.Select(id => roster.Table.Find(id)!)
            .Where(static member => member.State == MemberState.Alive)
            .Select(static member => member.Meta.GrpcAddress),
    ];
}
