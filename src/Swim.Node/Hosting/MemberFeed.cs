using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Node.Hosting;

/// <summary>An update for a client that watches the members: either the whole member list, or a single event.</summary>
internal abstract record MemberNews;

/// <summary>An update that contains the whole member list.</summary>
/// <param name="Members">The current members.</param>
/// <param name="Dropped">
/// The number of events that the subscriber has missed since its last update. The list includes their changes.
/// </param>
internal sealed record AllMembers(MembersSnapshot Members, long Dropped) : MemberNews;

/// <summary>An update that describes a single event.</summary>
/// <param name="What">The core's notice, or null if a member's record changed without one.</param>
/// <param name="Member">The affected member after the event, or null if the event concerns no known member.</param>
/// <param name="UnixMs">The time of the event.</param>
internal sealed record MemberHappening(Notice? What, MemberRecord? Member, long UnixMs) : MemberNews;

/// <summary>
/// Distributes membership events, in order, to a limited number of subscribers, such as <c>WatchMembers</c> calls. A subscriber that falls
/// behind gets the whole member list again, so it misses no change. This class is thread-safe.
/// </summary>
internal sealed class MemberFeed
{
    /// <summary>The maximum number of concurrent subscribers.</summary>
    public const int FollowersMax = 64;

    private readonly Lock _gate = new();
    private readonly List<MemberFollower> _followers = [];
    private MembersSnapshot _members = MembersSnapshot.Empty;
    private long _dropped;

    /// <summary>The current number of subscribers.</summary>
    public int Followers
    {
        get
        {
            lock (_gate) return _followers.Count;
        }
    }

    /// <summary>The number of events that slow subscribers have missed. They got the whole member list instead.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    /// <summary>Adds a subscription, which lasts until it is disposed. Returns null if there are too many.</summary>
    public MemberFollower? Enter()
    {
        lock (_gate)
        {
            if (_followers.Count >= FollowersMax) return null;
            var follower = new MemberFollower(this);
            _followers.Add(follower);
            return follower;
        }
    }

    /// <summary>
    /// Publishes the events among the outputs that a core produced for one input. This method never waits for a subscriber.
    /// </summary>
    public void Take(IReadOnlyList<Output> outputs, long unixMs)
    {
        var notices = outputs.OfType<Notice>().Where(static notice => notice is not (ProbeAnswered or RoundTripMeasured or StreamPingAnswered)).ToList();
        var members = outputs.OfType<MembersChanged>().LastOrDefault()?.Snapshot;
        if (notices.Count == 0 && members is null) return;
        lock (_gate)
        {
            var before = _members;
            _members = members ?? before;
            if (_followers.Count == 0) return;
            var news = NewsOf(before, _members, notices, unixMs).ToList();
            foreach (var follower in _followers) _dropped += follower.Offer(news);
        }
    }

    internal bool TryTake(MemberFollower follower, out MemberNews? news)
    {
        lock (_gate) return follower.TryTake(_members, out news);
    }

    internal void Leave(MemberFollower follower)
    {
        lock (_gate) _followers.Remove(follower);
    }

    private static IEnumerable<MemberHappening> NewsOf(MembersSnapshot before, MembersSnapshot after, List<Notice> notices, long unixMs)
    {
        var told = new HashSet<NodeId>();
        foreach (var notice in notices)
        {
            var (subject, isChange) = SubjectOf(notice);
            if (isChange) told.Add(subject);
            yield return new MemberHappening(notice, after.Members.GetValueOrDefault(subject), unixMs);
        }

        if (ReferenceEquals(before, after)) yield break;
        foreach (var (id, member) in after.Members)
        {
            if (!told.Contains(id) && !ReferenceEquals(before.Members.GetValueOrDefault(id), member)) yield return new MemberHappening(null, member, unixMs);
        }
    }

    // Returns the member that a notice is about, and whether the notice already reports a change of that member's record.
    private static (NodeId Subject, bool IsChange) SubjectOf(Notice notice) => notice switch
    {
        MemberJoined one => (one.Id, true),
        MemberSuspected one => (one.Id, true),
        MemberRefuted one => (one.Id, true),
        MemberDied one => (one.Id, true),
        MemberLeft one => (one.Id, true),
        MemberForgotten one => (one.Id, true),
        UdpBroken one => (one.Id, false),
        UdpWorks one => (one.Id, false),
        VoteWithheld one => (one.Id, false),
        MemberFlaps one => (one.Id, false),
        MemberSteady one => (one.Id, false),
        StampRefused one => (one.By, false),
        IdentityConflict one => (one.Id, false),
        _ => (NodeId.None, false),
    };
}
