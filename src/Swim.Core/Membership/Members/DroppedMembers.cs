using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Remove this dead member, as <c>swim remove --force</c> does. Given again until that is so.</summary>
public sealed record RemoveDropped(NodeId Id, string Name) : Output;

/// <summary>
/// Finds the dead ephemeral members that their platform has dropped too: the seeds' names have not listed them for a while. Death alone
/// proves nothing, since each side of a partition may grow into a majority. Only an ephemeral node judges; the seeds of any other may
/// never have listed those members.
/// </summary>
internal sealed class DroppedMembers(Roster roster, MembershipSetup setup)
{
    private static readonly TimeSpan ListPeriodMax = TimeSpan.FromSeconds(5);

    // After a longer time without a list, nobody knows what the platform said meanwhile.
    private static readonly TimeSpan GapMax = TimeSpan.FromSeconds(30);

    private SortedDictionary<(NodeId Id, ulong Epoch, ulong Incarnation), long> _missingSince = [];
    private long _listAt;
    private long _listedAt;

    private IEnumerable<MemberRecord> Candidates =>
        roster.Dead.Ids.Select(id => roster.Table.Find(id)!).Where(static member => member.Meta.IsEphemeral);

    /// <summary>True when it is time for another list.</summary>
    public bool TakeTurn(Now now)
    {
        if (!setup.Meta.IsEphemeral || !setup.LooksForOthers || now.Ticks < _listAt || !Candidates.Any()) return false;
        _listAt = now.Ticks + Math.Min(ListPeriodMax.Ticks, setup.RemoveDeadAfter.Ticks / 4);
        return true;
    }

    /// <summary>A list came; null where a name could not be resolved.</summary>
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
