using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Runs the timers that decide when a suspected member is declared dead (SWIM section 4.2), on behalf of <c>Roster</c>. A suspicion expires
/// sooner the more nodes have independently found the member unresponsive (Lifeguard section IV.B).
/// </summary>
/// <remarks>
/// A suspicion is extended instead of expiring if the local loop has stalled, if this node seems isolated, or if the member has sent a
/// packet in the meantime. If several suspicions are unconfirmed at once, each is extended one more time.
/// </remarks>
internal sealed class SuspicionTracker(SwimOptions options, LoopStallDetector stallDetector, GossipLatencyEstimator gossipLatency)
{
    private readonly Dictionary<NodeId, Suspicion> _suspicionsByMember = [];

    // Reporters are the nodes whose own probes have failed. They are kept in order of arrival, up to the number that still shortens the
    // suspicion.
    private sealed class Suspicion
    {
        public List<NodeId> Reporters { get; } = [];

        public required TimeSpan Penalty { get; init; }

        /// <summary>True once the suspicion has been extended because several members were suspected at once.</summary>
        public bool WasExtended { get; set; }

        /// <summary>True once the suspicion has been restarted because the local loop stalled.</summary>
        public bool WasInterrupted { get; set; }

        /// <summary>True if the member's machine has refused a connection, which shortens the suspicion.</summary>
        public bool IsRefused { get; set; }

        public long StartedTicks { get; set; }

        /// <summary>The due time of the current timer. A timer with any other due time is stale.</summary>
        public long DueTicks { get; set; }
    }

    /// <summary>
    /// Starts a suspicion, replacing any earlier suspicion of the member. <paramref name="liveCount"/> is the number of live members, and
    /// <paramref name="penalty"/> is the extra time that earlier false suspicions have earned the member.
    /// </summary>
    public void Start(NodeId id, ReadOnlySpan<NodeId> reporters, int liveCount, TimeSpan penalty, Now now, Outbox outbox)
    {
        var suspicion = new Suspicion { Penalty = penalty };
        TryAddReporters(suspicion, reporters);
        _suspicionsByMember[id] = suspicion;
        Schedule(id, suspicion, liveCount, now.Ticks, now, outbox);
    }

    /// <summary>
    /// Adds nodes that have also found the member unresponsive. Returns true if any of them is new and still counts, in which case the
    /// caller must gossip the update.
    /// </summary>
    public bool Confirm(NodeId id, ReadOnlySpan<NodeId> reporters, int liveCount, Now now, Outbox outbox)
    {
        if (!_suspicionsByMember.TryGetValue(id, out var suspicion) || !TryAddReporters(suspicion, reporters)) return false;
        var due = Math.Max(now.Ticks, suspicion.StartedTicks + DurationOf(suspicion, liveCount, now).Ticks);
        if (due < suspicion.DueTicks) SetTimer(id, suspicion, due, outbox);
        return true;
    }

    /// <summary>
    /// Shortens a running suspicion, because the member's machine has refused a connection and so its process is probably gone. The
    /// remaining time only allows for a refutation. The first node whose suspicion expires tells the others.
    /// </summary>
    public void OnConnectionRefused(NodeId id, int liveCount, Now now, Outbox outbox)
    {
        if (!_suspicionsByMember.TryGetValue(id, out var suspicion) || suspicion.IsRefused) return;
        // The start is reset too. Otherwise a later confirmation would count from the original start, and cut off the remaining time.
        (suspicion.IsRefused, suspicion.StartedTicks) = (true, now.Ticks);
        var due = now.Ticks + DurationOf(suspicion, liveCount, now).Ticks;
        if (due < suspicion.DueTicks) SetTimer(id, suspicion, due, outbox);
    }

    /// <summary>
    /// Returns the nodes that are known to have found the member unresponsive. The result is empty if the member isn't suspected.
    /// </summary>
    public ReadOnlyMemory<NodeId> ReportersOf(NodeId id) =>
        _suspicionsByMember.TryGetValue(id, out var suspicion) ? suspicion.Reporters.ToArray() : default;

    /// <summary>The number of running suspicions.</summary>
    public int Count => _suspicionsByMember.Count;

    /// <summary>Removes the member's suspicion, if there is one.</summary>
    public void End(NodeId id) => _suspicionsByMember.Remove(id);

    /// <summary>
    /// Returns true if the suspicion of <paramref name="timer"/> has expired, and nothing suggests that the member is up or that this node
    /// is at fault. Otherwise the timer is stale or the suspicion is extended. <paramref name="doubt"/> gives the reason for an extension,
    /// unless that is a stall of the local loop.
    /// </summary>
    public bool HasExpired(NodeTimer timer, int liveCount, long? lastHeard, bool isIsolated, Now now, Outbox outbox, out DoubtReason? doubt)
    {
        doubt = null;
        var id = new NodeId(timer.Subject);
        if (!_suspicionsByMember.TryGetValue(id, out var suspicion) || suspicion.DueTicks != timer.Token) return false;
        if (IsInterrupted(suspicion, now)) ExtendAfterStall(id, suspicion, liveCount, now, outbox);
        else if (isIsolated && !suspicion.IsRefused)
            doubt = RestartFrom(now.Ticks, id, suspicion, liveCount, now, outbox, DoubtReason.HearsNobody);
        else if (options.DoubtsItself && lastHeard > suspicion.StartedTicks && lastHeard is { } heard)
            doubt = RestartFrom(heard, id, suspicion, liveCount, now, outbox, DoubtReason.RecentTraffic);
        else if (IsOneOfSeveralUnconfirmed(suspicion, liveCount)) doubt = ExtendOnce(id, suspicion, liveCount, now, outbox);
        else return true;
        return false;
    }

    // A node that stalls repeatedly must still declare members dead. So after one restart of the suspicion, it is enough that the loop has
    // run for one period, in which it has read the waiting packets.
    private bool IsInterrupted(Suspicion suspicion, Now now) =>
        stallDetector.WasInterruptedSince(suspicion.WasInterrupted ? now.Ticks - options.ProtocolPeriod.Ticks : suspicion.StartedTicks);

    private void ExtendAfterStall(NodeId id, Suspicion suspicion, int liveCount, Now now, Outbox outbox)
    {
        if (suspicion.WasInterrupted) SetTimer(id, suspicion, now.After(options.ProtocolPeriod), outbox);
        else Schedule(id, suspicion, liveCount, now.Ticks, now, outbox);
        suspicion.WasInterrupted = true;
    }

    // The suspicion's full duration must pass without a packet from the member, and without this node being isolated.
    private DoubtReason RestartFrom(long ticks, NodeId id, Suspicion suspicion, int liveCount, Now now, Outbox outbox, DoubtReason reason)
    {
        Schedule(id, suspicion, liveCount, ticks, now, outbox);
        return reason;
    }

    // This happens only once, because the members may really all have failed.
    private DoubtReason ExtendOnce(NodeId id, Suspicion suspicion, int liveCount, Now now, Outbox outbox)
    {
        suspicion.WasExtended = true;
        suspicion.StartedTicks = now.Ticks;
        SetTimer(id, suspicion, now.After(MinimumDurationOf(suspicion, liveCount, now)), outbox);
        return DoubtReason.SeveralAtOnce;
    }

    private bool IsOneOfSeveralUnconfirmed(Suspicion suspicion, int liveCount) =>
        !suspicion.WasExtended && !IsConfirmed(suspicion, liveCount)
            && _suspicionsByMember.Values.Count(other => !IsConfirmed(other, liveCount)) >= options.DoubtedFailures;

    // One confirmation is enough here. A node that alone finds several members unresponsive may itself be the problem.
    private bool IsConfirmed(Suspicion suspicion, int liveCount) =>
        suspicion.IsRefused || suspicion.Reporters.Count - 1 >= Math.Min(1, options.ConfirmationsEnough(liveCount));

    private void Schedule(NodeId id, Suspicion suspicion, int liveCount, long startTicks, Now now, Outbox outbox)
    {
        suspicion.StartedTicks = startTicks;
        SetTimer(id, suspicion, startTicks + DurationOf(suspicion, liveCount, now).Ticks, outbox);
    }

    // The first reporter raises the suspicion, and each further reporter is a confirmation.
    private TimeSpan DurationOf(Suspicion suspicion, int liveCount, Now now) => suspicion.IsRefused
        ? options.RefusedSuspicion + suspicion.Penalty
        : options.SuspicionTimeout(MinimumDurationOf(suspicion, liveCount, now), liveCount, Math.Max(0, suspicion.Reporters.Count - 1));

    private TimeSpan MinimumDurationOf(Suspicion suspicion, int liveCount, Now now) =>
        gossipLatency.SuspicionMin(liveCount, now) + suspicion.Penalty;

    private bool TryAddReporters(Suspicion suspicion, ReadOnlySpan<NodeId> reporters)
    {
        var before = suspicion.Reporters.Count;
        foreach (var reporter in reporters)
        {
            if (suspicion.Reporters.Count <= options.SuspicionConfirmations && !suspicion.Reporters.Contains(reporter))
                suspicion.Reporters.Add(reporter);
        }

        return suspicion.Reporters.Count > before;
    }

    private static void SetTimer(NodeId id, Suspicion suspicion, long due, Outbox outbox)
    {
        suspicion.DueTicks = due;
        outbox.SetTimer(new NodeTimer((int)MembershipTimer.Suspicion, id.Value, due), due);
    }
}
