using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Node.Hosting;

/// <summary>An update for a client that watches the members: either the whole member list, or a single event.</summary>
internal abstract record MemberUpdate;

/// <summary>An update that contains the whole member list.</summary>
/// <param name="Members">The current members.</param>
/// <param name="Dropped">
/// The number of events that the subscriber has missed since its last update. The list includes their changes.
/// </param>
internal sealed record MemberListUpdate(MembersSnapshot Members, long Dropped) : MemberUpdate;

/// <summary>An update that describes a single event.</summary>
/// <param name="Cause">The core's notice, or null if a member's record changed without one.</param>
/// <param name="Member">The affected member after the event, or null if the event concerns no known member.</param>
/// <param name="UnixMs">The time of the event.</param>
internal sealed record MemberEventUpdate(Notice? Cause, MemberRecord? Member, long UnixMs) : MemberUpdate;

/// <summary>
/// Distributes membership events, in order, to a limited number of subscribers, such as <c>WatchMembers</c> calls. A subscriber that falls
/// behind gets the whole member list again, so it misses no change. This class is thread-safe.
/// </summary>
internal sealed class MemberFeed
{
    /// <summary>The maximum number of concurrent subscribers.</summary>
    public const int SubscribersMax = 64;

    private readonly Lock _gate = new();
    private readonly List<MemberSubscription> _subscriptions = [];
    private MembersSnapshot _members = MembersSnapshot.Empty;
    private long _dropped;

    /// <summary>The current number of subscribers.</summary>
    public int SubscriberCount
    {
        get
        {
            lock (_gate) return _subscriptions.Count;
        }
    }

    /// <summary>The number of events that slow subscribers have missed. They got the whole member list instead.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    /// <summary>Adds a subscription, which lasts until it is disposed. Returns null if there are too many.</summary>
    public MemberSubscription? Subscribe()
    {
        lock (_gate)
        {
            if (_subscriptions.Count >= SubscribersMax) return null;
            var subscription = new MemberSubscription(this);
            _subscriptions.Add(subscription);
            return subscription;
        }
    }

    /// <summary>
    /// Publishes the events among the outputs that a core produced for one input. This method never waits for a subscriber.
    /// </summary>
    public void Publish(IReadOnlyList<Output> outputs, long unixMs)
    {
        var notices = outputs.OfType<Notice>()
            .Where(static notice => notice is not (ProbeAnswered or RoundTripMeasured or StreamPingAnswered)).ToList();
        var members = outputs.OfType<MembersChanged>().LastOrDefault()?.Snapshot;
        if (notices.Count == 0 && members is null) return;
        lock (_gate)
        {
            var before = _members;
            _members = members ?? before;
            if (_subscriptions.Count == 0) return;
            var events = EventsOf(before, _members, notices, unixMs).ToList();
            foreach (var subscription in _subscriptions) _dropped += subscription.Offer(events);
        }
    }

    internal bool TryTake(MemberSubscription subscription, out MemberUpdate? update)
    {
        lock (_gate) return subscription.TryTake(_members, out update);
    }

    internal void Unsubscribe(MemberSubscription subscription)
    {
        lock (_gate) _subscriptions.Remove(subscription);
    }

    private static IEnumerable<MemberEventUpdate> EventsOf(MembersSnapshot before, MembersSnapshot after, List<Notice> notices, long unixMs)
    {
        var reported = new HashSet<NodeId>();
        foreach (var notice in notices)
        {
            var (subject, isChange) = SubjectOf(notice);
            if (isChange) reported.Add(subject);
            yield return new MemberEventUpdate(notice, after.Members.GetValueOrDefault(subject), unixMs);
        }

        if (ReferenceEquals(before, after)) yield break;
        foreach (var (id, member) in after.Members)
        {
            if (!reported.Contains(id) && !ReferenceEquals(before.Members.GetValueOrDefault(id), member))
                yield return new MemberEventUpdate(null, member, unixMs);
        }
    }

    // Returns the member that a notice is about, and whether the notice already reports a change of that member's record.
    private static (NodeId Subject, bool IsChange) SubjectOf(Notice notice) => notice switch
    {
        MemberJoined joined => (joined.Id, true),
        MemberSuspected suspected => (suspected.Id, true),
        MemberRefuted refuted => (refuted.Id, true),
        MemberDied died => (died.Id, true),
        MemberLeft left => (left.Id, true),
        MemberForgotten removed => (removed.Id, true),
        UdpBroken broken => (broken.Id, false),
        UdpWorks works => (works.Id, false),
        VoteWithheld withheld => (withheld.Id, false),
        MemberFlaps flapping => (flapping.Id, false),
        MemberSteady steady => (steady.Id, false),
        StampRefused rejected => (rejected.By, false),
        IdentityConflict conflict => (conflict.Id, false),
        _ => (NodeId.None, false),
    };
}
