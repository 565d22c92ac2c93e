using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Joins the cluster by contacting the seeds and, until some node responds, the members saved before a restart. The contacts never stop. A
/// node that is alone retries often, and a node with peers contacts a seed occasionally, which heals a partition whose sides no longer know
/// each other.
/// </summary>
internal sealed class Joining(Roster roster, Exchange exchange, MembershipSetup setup, SwimOptions options, Prng prng)
{
    private const int ContactsAtOnce = 3;

    // The nodes of a new cluster start together, and DNS lists each of them a little later. A long retry delay would hold up the whole
    // startup.
    private static readonly TimeSpan GatherRetryMax = TimeSpan.FromSeconds(2);

    private TimeSpan _retry = options.SeedRetryFirst;

    /// <summary>True if the node needn't wait for any member before it serves.</summary>
    public bool IsReadyAtOnce { get; } = setup.Bootstrap || (!setup.HasLeft && (setup.WasMember || !setup.LooksForOthers));

    /// <summary>True if another member has responded, and the node knows at least <c>InitialMembers</c> members.</summary>
    public bool HasGathered => exchange.HasJoined && roster.Table.Count >= setup.InitialMembers;

    /// <summary>
    /// True if the node may serve once the seeds resolve only to itself. A node that another node has called isn't alone.
    /// </summary>
    public bool MayServeAlone => setup.InitialMembers == 1 && roster.Table.Count == 1;

    private bool IsGathering => setup.InitialMembers > 0 && !IsReadyAtOnce && !(exchange.IsReady && HasGathered);

    /// <summary>
    /// Starts push-pulls with some addresses. Returns the delay until the next attempt, or null if there is no address to contact.
    /// </summary>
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
        // Incompatible members are tried too, because they or this node may have been upgraded since their versions were recorded.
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
