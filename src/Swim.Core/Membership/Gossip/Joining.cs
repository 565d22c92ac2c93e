using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Whom to contact besides the members in turn: the seeds, and until one answers also the members of an earlier life. Never given up:
/// a node that is alone asks often, one in company now and then, which heals a split whose sides have forgotten each other.
/// </summary>
internal sealed class Joining(Roster roster, Exchange exchange, MembershipSetup setup, SwimOptions options, Prng prng)
{
    private const int ContactsAtOnce = 3;

    // Equal nodes start together, and a name lists each of them a little later: a long pause would hold up the whole start.
    private static readonly TimeSpan GatherRetryMax = TimeSpan.FromSeconds(2);

    private TimeSpan _retry = options.SeedRetryFirst;

    /// <summary>True when there is nobody to wait for before serving.</summary>
    public bool IsReadyAtOnce { get; } = setup.Bootstrap || (!setup.HasLeft && (setup.WasMember || !setup.LooksForOthers));

    /// <summary>True when another member has answered, and as many are known as the node waits for.</summary>
    public bool HasGathered => exchange.HasJoined && roster.Table.Count >= setup.InitialMembers;

    /// <summary>True when it is enough that the seeds stand for nobody else. A node that another has called is not alone.</summary>
    public bool MayServeAlone => setup.InitialMembers == 1 && roster.Table.Count == 1;

    private bool IsGathering => setup.InitialMembers > 0 && !IsReadyAtOnce && !(exchange.IsReady && HasGathered);

    /// <summary>Contacts some now. Returns how long to wait until the next time; null when there is nobody ever to contact.</summary>
    public TimeSpan? Contact(Now now, Outbox outbox)
    {
        if (setup.Seeds.Count == 0 && setup.Known.Count == 0) return null;
        var isSearching = !exchange.HasJoined || roster.Live.Count == 0 || IsGathering;
        foreach (var address in Addresses(isSearching)) exchange.Begin(address, now, outbox);
        return Wait(isSearching);
    }

    private List<string> Addresses(bool isSearching)
    {
        var seeds = setup.Seeds.ToList();
        prng.Shuffle(seeds);
        if (!isSearching) return seeds[..Math.Min(1, seeds.Count)];
        var members = roster.Live.Draw(prng, ContactsAtOnce);
        members.AddRange(roster.Dead.Draw(prng, ContactsAtOnce - members.Count));
        // What is known of those may be of long ago: they may have been upgraded since, or this node.
        members.AddRange(roster.Foreign.Draw(prng, ContactsAtOnce));
        return [.. seeds.Take(ContactsAtOnce), .. members.Select(id => roster.Table.Find(id)!.Meta.GrpcAddress)];
    }

    private TimeSpan Wait(bool isSearching)
    {
        var wait = isSearching ? _retry : options.SeedContactWait(roster.LiveCount);
        if (IsGathering && wait > GatherRetryMax) wait = GatherRetryMax;
        _retry = !isSearching ? options.SeedRetryFirst : 2 * _retry > options.SeedRetryMax ? options.SeedRetryMax : 2 * _retry;
        return prng.Between(wait / 2, 3 * wait / 2);
    }
}
