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
internal sealed class Suspicions(SwimOptions options, LoopWatch watch, UpdateSpread spread)
{
    private readonly Dictionary<NodeId, Running> _running = [];

    // Reporters are the nodes whose own probes have failed. They are kept in order of arrival, up to the number that still shortens the
    // suspicion.
    private sealed class Running
    {
        public List<NodeId> Reporters { get; } = [];

        public required TimeSpan Penalty { get; init; }

        public bool WasDoubted { get; set; }

        public bool WasSleptThrough { get; set; }

        public bool IsRefused { get; set; }

        public long StartedTicks { get; set; }

        public long DueTicks { get; set; }
    }

    /// <summary>
    /// Starts a suspicion, replacing any earlier suspicion of the member. <paramref name="members"/> is the number of live members, and
    /// <paramref name="penalty"/> is the extra time that earlier false suspicions have earned the member.
    /// </summary>
    public void Start(NodeId id, ReadOnlySpan<NodeId> reporters, int members, TimeSpan penalty, Now now, Outbox outbox)
    {
        var running = new Running { Penalty = penalty };
        Add(running, reporters);
        _running[id] = running;
        Begin(id, running, members, now.Ticks, now, outbox);
    }

    /// <summary>
    /// Adds nodes that have also found the member unresponsive. Returns true if any of them is new and still counts, in which case the
    /// caller must gossip the update.
    /// </summary>
    public bool Confirm(NodeId id, ReadOnlySpan<NodeId> reporters, int members, Now now, Outbox outbox)
    {
        if (!_running.TryGetValue(id, out var running) || !Add(running, reporters)) return false;
        var due = Math.Max(now.Ticks, running.StartedTicks + Lasts(running, members, now).Ticks);
        if (due < running.DueTicks) SetTimer(id, running, due, outbox);
        return true;
    }

    /// <summary>
    /// Shortens a running suspicion, because the member's machine has refused a connection and so its process is probably gone. The
    /// remaining time only allows for a refutation. The first node whose suspicion expires tells the others.
    /// </summary>
    public void OnRefused(NodeId id, int members, Now now, Outbox outbox)
    {
        if (!_running.TryGetValue(id, out var running) || running.IsRefused) return;
        // The start is reset too. Otherwise a later confirmation would count from the original start, and cut off the remaining time.
        (running.IsRefused, running.StartedTicks) = (true, now.Ticks);
        var due = now.Ticks + Lasts(running, members, now).Ticks;
        if (due < running.DueTicks) SetTimer(id, running, due, outbox);
    }

    /// <summary>
    /// Returns the nodes that are known to have found the member unresponsive. The result is empty if the member isn't suspected.
    /// </summary>
    public ReadOnlyMemory<NodeId> ReportersOf(NodeId id) => _running.TryGetValue(id, out var running) ? running.Reporters.ToArray() : default;

    /// <summary>The number of running suspicions.</summary>
    public int Count => _running.Count;

    /// <summary>Removes the member's suspicion, if there is one.</summary>
    public void End(NodeId id) => _running.Remove(id);

    /// <summary>
    /// Returns true if the suspicion of <paramref name="timer"/> has expired, and nothing suggests that the member is up or that this node
    /// is at fault. Otherwise the timer is stale or the suspicion is extended. <paramref name="doubt"/> gives the reason for an extension,
    /// unless that is a stall of the local loop.
    /// </summary>
    public bool HasRunOut(NodeTimer timer, int members, long? lastHeard, bool isDeaf, Now now, Outbox outbox, out DoubtReason? doubt)
    {
        doubt = null;
        var id = new NodeId(timer.Subject);
        if (!_running.TryGetValue(id, out var running) || running.DueTicks != timer.Token) return false;
        if (IsSleptThrough(running, now)) GoOnAwake(id, running, members, now, outbox);
        else if (isDeaf && !running.IsRefused) doubt = GoOnSince(now.Ticks, id, running, members, now, outbox, DoubtReason.HearsNobody);
        else if (options.DoubtsItself && lastHeard > running.StartedTicks && lastHeard is { } heard) doubt = GoOnSince(heard, id, running, members, now, outbox, DoubtReason.RecentTraffic);
        else if (IsOneOfSeveral(running, members)) doubt = LookAgain(id, running, members, now, outbox);
        else return true;
        return false;
    }

    // A node that stalls repeatedly must still declare members dead. So after one restart of the suspicion, it is enough that the loop has
    // run for one period, in which it has read the waiting packets.
    private bool IsSleptThrough(Running running, Now now) =>
        watch.WasInterruptedSince(running.WasSleptThrough ? now.Ticks - options.ProtocolPeriod.Ticks : running.StartedTicks);

    private void GoOnAwake(NodeId id, Running running, int members, Now now, Outbox outbox)
    {
        if (running.WasSleptThrough) SetTimer(id, running, now.After(options.ProtocolPeriod), outbox);
        else Begin(id, running, members, now.Ticks, now, outbox);
        running.WasSleptThrough = true;
    }

    // The suspicion's full duration must pass without a packet from the member, and without this node being isolated.
    private DoubtReason GoOnSince(long ticks, NodeId id, Running running, int members, Now now, Outbox outbox, DoubtReason reason)
    {
        Begin(id, running, members, ticks, now, outbox);
        return reason;
    }

    // This happens only once, because the members may really all have failed.
    private DoubtReason LookAgain(NodeId id, Running running, int members, Now now, Outbox outbox)
    {
        running.WasDoubted = true;
        running.StartedTicks = now.Ticks;
        SetTimer(id, running, now.After(Least(running, members, now)), outbox);
        return DoubtReason.SeveralAtOnce;
    }

    private bool IsOneOfSeveral(Running running, int members) =>
        !running.WasDoubted && !IsConfirmed(running, members) && _running.Values.Count(other => !IsConfirmed(other, members)) >= options.DoubtedFailures;

    // One confirmation is enough here. A node that alone finds several members unresponsive may itself be the problem.
    private bool IsConfirmed(Running running, int members) => running.IsRefused || running.Reporters.Count - 1 >= Math.Min(1, options.ConfirmationsEnough(members));

    private void Begin(NodeId id, Running running, int members, long startTicks, Now now, Outbox outbox)
    {
        running.StartedTicks = startTicks;
        SetTimer(id, running, startTicks + Lasts(running, members, now).Ticks, outbox);
    }

    // The first reporter raises the suspicion, and each further reporter is a confirmation.
    private TimeSpan Lasts(Running running, int members, Now now) => running.IsRefused
        ? options.RefusedSuspicion + running.Penalty
        : options.SuspicionTimeout(Least(running, members, now), members, Math.Max(0, running.Reporters.Count - 1));

    private TimeSpan Least(Running running, int members, Now now) => spread.SuspicionMin(members, now) + running.Penalty;

    private bool Add(Running running, ReadOnlySpan<NodeId> reporters)
    {
        var before = running.Reporters.Count;
        foreach (var reporter in reporters)
        {
            if (running.Reporters.Count <= options.SuspicionConfirmations && !running.Reporters.Contains(reporter)) running.Reporters.Add(reporter);
        }

        return running.Reporters.Count > before;
    }

    private static void SetTimer(NodeId id, Running running, long due, Outbox outbox)
    {
        running.DueTicks = due;
        outbox.SetTimer(new NodeTimer((int)MembershipTimer.Suspicion, id.Value, due), due);
    }
}
