using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Tells the host to remove this dead member, as <c>swim remove --force</c> does. The output is repeated until the member is removed.
/// </summary>
public sealed record RemoveDropped(NodeId Id, string Name) : Output;

/// <summary>
/// Finds dead ephemeral members that can be removed automatically, because the hosting platform has dropped them too: the seed names
/// haven't resolved to them for a while. Being dead isn't enough, because each side of a partition may grow into a majority. Only an
/// ephemeral node makes this decision, because another node's seeds may never have listed those members.
/// </summary>
internal sealed class DroppedMembers(Roster roster, MembershipSetup setup)
{
    private static readonly TimeSpan ListPeriodMax = TimeSpan.FromSeconds(5);

    // After a longer gap between two lookups, the platform may have listed a member in between, so the waits start over.
    private static readonly TimeSpan GapMax = TimeSpan.FromSeconds(30);

    private SortedDictionary<(NodeId Id, ulong Epoch, ulong Incarnation), long> _missingSince = [];
    private long _listAt;
    private long _listedAt;

    private IEnumerable<MemberRecord> Candidates =>
        roster.Dead.Ids.Select(id => roster.Table.Find(id)!).Where(static member => member.Meta.IsEphemeral);

    /// <summary>Returns true if it is time to resolve the seeds again, and schedules the next lookup.</summary>
    public bool TakeTurn(Now now)
    {
        if (!setup.Meta.IsEphemeral || !setup.LooksForOthers || now.Ticks < _listAt || !Candidates.Any()) return false;
        _listAt = now.Ticks + Math.Min(ListPeriodMax.Ticks, setup.RemoveDeadAfter.Ticks / 4);
        return true;
    }

    /// <summary>
    /// Handles the result of a lookup, which is null if a name couldn't be resolved. A member is removed only by a node that is listed
    /// itself and reaches most listed addresses.
    /// </summary>
    public void OnListed(SeedList? list, Now now, Outbox outbox)
    {
        var before = now.Since(_listedAt) > GapMax ? [] : _missingSince;
        _missingSince = [];
        _listedAt = now.Ticks;
        if (!setup.Meta.IsEphemeral || list?.Addresses.Contains(setup.Meta.GrpcAddress) != true) return;
        var reached = Reached();
        var reachesMost = 2 * list.Addresses.Count(reached.Contains) > list.Addresses.Count;
        foreach (var member in Candidates)
        {
            // A dead member counts as dropped if its address isn't listed, or if a live member now has that address.
            if (list.Addresses.Contains(member.Meta.GrpcAddress) && !reached.Contains(member.Meta.GrpcAddress)) continue;
            var death = (member.Id, member.Epoch, member.Incarnation);
            var since = _missingSince[death] = before.GetValueOrDefault(death, now.Ticks);
            if (reachesMost && now.Since(since) >= setup.RemoveDeadAfter) outbox.Add(new RemoveDropped(member.Id, member.Meta.Name));
        }
    }

    private HashSet<string> Reached() =>
    [
        setup.Meta.GrpcAddress,
        .. roster.Live.Ids.Select(id => roster.Table.Find(id)!)
            .Where(static member => member.State == MemberState.Alive)
            .Select(static member => member.Meta.GrpcAddress),
    ];
}
