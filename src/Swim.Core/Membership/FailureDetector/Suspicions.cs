using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The running suspicions (SWIM section 4.2), one per suspected member. Each ends in a verdict the sooner the more nodes found the member
/// silent by themselves (Lifeguard section IV.B). One that the own loop slept through, or during which the member was heard of, goes on
/// instead of running out; several at once that nobody confirms wait once more.
/// </summary>
internal sealed class Suspicions(SwimOptions options, LoopWatch watch, UpdateSpread spread)
{
    private readonly Dictionary<NodeId, Running> _running = [];

    // Who accuses is kept up to the number that still matters, in the order in which it was heard.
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
    /// Starts one, in place of what ran for the member, among <paramref name="members"/> live members. Mistakes made about it lengthen it by
    /// <paramref name="penalty"/>.
    /// </summary>
    public void Start(NodeId id, ReadOnlySpan<NodeId> reporters, int members, TimeSpan penalty, Now now, Outbox outbox)
    {
        var running = new Running { Penalty = penalty };
        Add(running, reporters);
        _running[id] = running;
        Begin(id, running, members, now.Ticks, now, outbox);
    }

    /// <summary>
    /// More nodes found the member silent. True when some of them were not known yet and still count: then that is news to spread.
    /// </summary>
    public bool Confirm(NodeId id, ReadOnlySpan<NodeId> reporters, int members, Now now, Outbox outbox)
    {
        if (!_running.TryGetValue(id, out var running) || !Add(running, reporters)) return false;
        var due = Math.Max(now.Ticks, running.StartedTicks + Lasts(running, members, now).Ticks);
        if (due < running.DueTicks) SetTimer(id, running, due, outbox);
        return true;
    }

    /// <summary>
    /// The member's machine says that its process is gone. What is left to wait for is a word of somebody who knows better: one running suspicion gets short here, and
    /// whoever ends it first tells the others.
    /// </summary>
    public void OnRefused(NodeId id, int members, Now now, Outbox outbox)
    {
        if (!_running.TryGetValue(id, out var running) || running.IsRefused) return;
        // A later confirmation counts from here, too, or it would end the time that is left.
        (running.IsRefused, running.StartedTicks) = (true, now.Ticks);
        var due = now.Ticks + Lasts(running, members, now).Ticks;
        if (due < running.DueTicks) SetTimer(id, running, due, outbox);
    }

    /// <summary>Who is known to have found the member silent; nobody while no suspicion runs.</summary>
    public ReadOnlyMemory<NodeId> ReportersOf(NodeId id) => _running.TryGetValue(id, out var running) ? running.Reporters.ToArray() : default;

    /// <summary>How many run.</summary>
    public int Count => _running.Count;

    /// <summary>Ends one without a verdict.</summary>
    public void End(NodeId id) => _running.Remove(id);

    /// <summary>
    /// True when the suspicion that <paramref name="timer"/> belongs to ran out in full sight of a loop that was on time, and nothing else is to be said
    /// for the member or against this node. Else it goes on, and <paramref name="doubt"/> says why unless it was the loop.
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

    // A loop that stands still again and again must bury the dead, too: once it has seen a suspicion anew, it is enough that it has read what waited.
    private bool IsSleptThrough(Running running, Now now) =>
        watch.WasInterruptedSince(running.WasSleptThrough ? now.Ticks - options.ProtocolPeriod.Ticks : running.StartedTicks);

    private void GoOnAwake(NodeId id, Running running, int members, Now now, Outbox outbox)
    {
        if (running.WasSleptThrough) SetTimer(id, running, now.After(options.ProtocolPeriod), outbox);
        else Begin(id, running, members, now.Ticks, now, outbox);
        running.WasSleptThrough = true;
    }

    // For as long as it, or nobody at all, is heard of: the full time must pass without a word from it.
    private DoubtReason GoOnSince(long ticks, NodeId id, Running running, int members, Now now, Outbox outbox, DoubtReason reason)
    {
        Begin(id, running, members, ticks, now, outbox);
        return reason;
    }

    // Only once: it may all be true.
    private DoubtReason LookAgain(NodeId id, Running running, int members, Now now, Outbox outbox)
    {
        running.WasDoubted = true;
        running.StartedTicks = now.Ticks;
        SetTimer(id, running, now.After(Least(running, members, now)), outbox);
        return DoubtReason.SeveralAtOnce;
    }

    private bool IsOneOfSeveral(Running running, int members) =>
        !running.WasDoubted && !IsConfirmed(running, members) && _running.Values.Count(other => !IsConfirmed(other, members)) >= options.DoubtedFailures;

    // By anybody, that is: one node alone that finds several silent may itself be what is wrong.
    private bool IsConfirmed(Running running, int members) => running.IsRefused || running.Reporters.Count - 1 >= Math.Min(1, options.ConfirmationsEnough(members));

    private void Begin(NodeId id, Running running, int members, long startTicks, Now now, Outbox outbox)
    {
        running.StartedTicks = startTicks;
        SetTimer(id, running, startTicks + Lasts(running, members, now).Ticks, outbox);
    }

    // The first reporter is the suspicion; each further one confirms it.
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
