namespace Swim.Core.Membership;

/// <summary>Specifies the options of the membership protocol, which detects failed nodes. The defaults suit a single data center. Durations
/// must be positive, and counts can be at most 5,000. See docs/internals/membership.md.</summary>
internal sealed record SwimOptions
{
    /// <summary>Gets the interval between probes (SWIM section 3.1). It must be at least twice <see cref="ProbeTimeout"/>. The default is 1
    /// second.</summary>
    public TimeSpan ProtocolPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the time to wait for a reply to a ping before probing indirectly, until the peer's latency has been measured. It is
    /// also the minimum additional wait before the peer is suspected. The default is 500 ms.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets the minimum adaptive probe timeout, which allows for thread scheduling delays. The default is 20 ms.</summary>
    public TimeSpan ProbeTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets the number of standard deviations, k, that an adaptive timeout adds to the mean round-trip time. At most 1 in 1 + k²
    /// replies takes longer, for any distribution. The default is 6.</summary>
    public int TimeoutDeviations { get; init; } = 6;

    /// <summary>Gets the minimum penalty, which is the time that a false suspicion adds to a peer's timeouts for the rest of that peer's
    /// lifetime. The default is 100 ms.</summary>
    public TimeSpan PenaltyStep { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the limit above which a penalty grows linearly instead of doubling. The default is 30 seconds.</summary>
    public TimeSpan PenaltyDoubledMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the time in which a doubled penalty decays by half. The default is 10 minutes.</summary>
    public TimeSpan PenaltyHalfLife { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Gets the number of peers that are asked to ping an unresponsive member, or 0 for none. The default is 3.</summary>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>Gets the number of additional indirect probes to use while packet loss is high. The default is 2.</summary>
    public int IndirectProbesMoreWhenLossy { get; init; } = 2;

    /// <summary>Gets the threshold for high packet loss, in lost packets per 1,000. The default is 30.</summary>
    public int LossPerMilleHigh { get; init; } = 30;

    /// <summary>Gets the local health score at which a node is too unhealthy to probe on behalf of other nodes. It must be at least 1. The
    /// default is 3.</summary>
    public int RecusalScore { get; init; } = 3;

    /// <summary>Gets the worst local health score (Lifeguard section IV.A). A node multiplies its timeouts and probe interval by its score
    /// plus 1. Use 0 to turn this off. The default is 8.</summary>
    public int LocalHealthMax { get; init; } = 8;

    /// <summary>Gets f, where a fully confirmed suspicion lasts f × log10(members + 1) protocol periods. The default is 4.</summary>
    public int SuspicionFactor { get; init; } = 4;

    /// <summary>Gets the minimum duration of a suspicion in a small cluster, in protocol periods. The default is 3.</summary>
    public int SuspicionPeriodsMin { get; init; } = 3;

    /// <summary>Gets the time for which a measurement of gossip latency stays valid. Without a valid measurement,
    /// <see cref="SuspicionFactor"/> determines how long suspicions last. The default is 1 day.</summary>
    public TimeSpan SpreadKept { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Gets the ratio of an unconfirmed suspicion's duration to that of a fully confirmed suspicion (Lifeguard's beta). The
    /// default is 6.</summary>
    public int SuspicionMaxFactor { get; init; } = 6;

    /// <summary>Gets the time allowed to refute a suspicion when a member's operating system refuses connections. A process that is only
    /// slow or hung doesn't cause refusals. The default is 1 second.</summary>
    public TimeSpan RefusedSuspicion { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the number of additional nodes that must confirm a suspicion to reduce it to its minimum duration (Lifeguard's K),
    /// from 0 to 7. The default is 3.</summary>
    public int SuspicionConfirmations { get; init; } = 3;

    /// <summary>Gets the approximate number of random nodes that immediately probe a member that another node suspects. Use 0 to turn these
    /// probes off. The default is 6.</summary>
    public int SuspicionChecks { get; init; } = 6;

    /// <summary>Gets the interval between gossip rounds while there are updates to send. The default is 200 ms.</summary>
    public TimeSpan GossipPeriod { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the number of peers that a node contacts in each gossip round. The default is 3.</summary>
    public int GossipFanout { get; init; } = 3;

    /// <summary>Gets the maximum number of packets that a node sends to one peer in a gossip round. The default is 4.</summary>
    public int GossipPacketsMax { get; init; } = 4;

    /// <summary>Gets f, where each node sends an update f × ceil(log2(members + 1)) times. The default is 3.</summary>
    public int RetransmitFactor { get; init; } = 3;

    /// <summary>Gets the minimum number of times that each node sends an update. The default is 8.</summary>
    public int RetransmitMin { get; init; } = 8;

    /// <summary>Gets the average interval between exchanges of the full member list with a random member. Each interval varies by up to
    /// 50%. The default is 30 seconds.</summary>
    public TimeSpan PushPullPeriod { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the time limit for an exchange of the full member list. The default is 10 seconds.</summary>
    public TimeSpan PushPullTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets the maximum interval between probes of dead members. It must be at least <see cref="ProtocolPeriod"/>. The default is
    /// 30 seconds.</summary>
    public TimeSpan DeadProbePeriodMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the initial retry delay while no seed has responded. The delay doubles up to <see cref="SeedRetryMax"/>, and varies by
    /// up to 50%. The default is 100 ms.</summary>
    public TimeSpan SeedRetryFirst { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the maximum retry delay while no seed has responded. The default is 15 seconds.</summary>
    public TimeSpan SeedRetryMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Gets the interval at which a node that has joined contacts a random seed, to reunite a split cluster.
    /// <see cref="SeedContactWait"/> lengthens it in large clusters. The default is 60 seconds.</summary>
    public TimeSpan SeedContactPeriod { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets the local processing delay above which a node doesn't blame peers for missed replies. The default is 500 ms.</summary>
    public TimeSpan LoopLateness { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets the jump of the wall clock, relative to the monotonic clock, above which a node disregards its earlier evidence of
    /// peer failures. The default is 1 second.</summary>
    public TimeSpan ClockJump { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the number of consecutive failed probes, or simultaneous unconfirmed suspicions, at which a node first assumes a local
    /// problem. It must be at least 2. The default is 3.</summary>
    public int DoubtedFailures { get; init; } = 3;

    /// <summary>Gets the time for which a node that hears from no peer assumes a local problem, before it treats its peers as failed. The
    /// default is 30 seconds.</summary>
    public TimeSpan DeafnessMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the time for which changes are batched before the member list is saved. The default is 5 seconds.</summary>
    public TimeSpan PersistDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the number of peers that a node notifies directly when it shuts down. The default is 5.</summary>
    public int FarewellPeers { get; init; } = 5;

    /// <summary>Gets the maximum number of members to track, in any state. The default is 5,000.</summary>
    /// <remarks>
    /// At the limit, a new member replaces the entry of a member that has left, unless that member was seen to leave within the last hour.
    /// If there is no such entry, the new member is rejected.
    /// </remarks>
    public int MembersMax { get; init; } = CountMax;

    /// <summary>Gets a value indicating whether a suspected member is told of the suspicion before any other update (Lifeguard section
    /// IV.C). The default is <see langword="true"/>.</summary>
    public bool TellsSuspectFirst { get; init; } = true;

    /// <summary>Gets a value indicating whether a node that may have a local problem probes again before it suspects a peer. The default is
    /// <see langword="true"/>.</summary>
    public bool DoubtsItself { get; init; } = true;

    /// <summary>Gets a value indicating whether timeouts adapt to measured latency and past false suspicions. Otherwise,
    /// <see cref="ProbeTimeout"/> and <see cref="SuspicionFactor"/> apply to all peers. The default is <see langword="true"/>.</summary>
    public bool LearnsTimeouts { get; init; } = true;

    /// <summary>Gets a value indicating whether replies to pings include the node's network coordinate, which is used to estimate latency.
    /// The default is <see langword="true"/>.</summary>
    public bool TellsCoordinates { get; init; } = true;

    /// <summary>Gets options that model SWIM with a fixed suspicion timeout and alpha = 5, as in Lifeguard's evaluation. Use them only as a
    /// baseline for comparisons.</summary>
    public static SwimOptions PlainSwim { get; } = new()
    {
        SuspicionFactor = 5,
        SuspicionPeriodsMin = 1,
        TellsSuspectFirst = false,
        LoopLateness = TimeSpan.FromDays(1),
        LocalHealthMax = 0,
        SuspicionMaxFactor = 1,
        SuspicionConfirmations = 0,
        IndirectProbesMoreWhenLossy = 0,
        LearnsTimeouts = false,
        DoubtsItself = false,
        SuspicionChecks = 0,
        ClockJump = TimeSpan.FromDays(1),
        DoubtedFailures = CountMax,
        TellsCoordinates = false,
    };

    /// <summary>
    /// Gets options that model Lifeguard with memberlist's defaults for a local network (alpha 4, beta 6, two confirmations, health up to
    /// 8). Use them only as a baseline for comparisons.
    /// </summary>
    public static SwimOptions Memberlist { get; } = new()
    {
        SuspicionFactor = 4,
        SuspicionPeriodsMin = 1,
        SuspicionMaxFactor = 6,
        SuspicionConfirmations = 2,
        LocalHealthMax = 7,
        LoopLateness = TimeSpan.FromDays(1),
        IndirectProbesMoreWhenLossy = 0,
        RecusalScore = 8,
        LearnsTimeouts = false,
        DoubtsItself = false,
        SuspicionChecks = 0,
        ClockJump = TimeSpan.FromDays(1),
        DoubtedFailures = CountMax,
        TellsCoordinates = false,
    };

    /// <summary>The upper limit for all counts. A host whose member records are short can raise it.</summary>
    internal int CountLimit { get; init; } = CountMax;

    /// <summary>Validates the options.</summary>
    /// <returns>A message for each error. The sequence is empty if the options are valid.</returns>
    public IEnumerable<string> Validate()
    {
        foreach (var (name, duration) in Durations())
        {
            if (duration <= TimeSpan.Zero) yield return $"{name} ({duration}) must be positive.";
        }

        foreach (var (name, count, least) in Counts())
        {
            if (count < least || count > CountLimit) yield return $"{name} ({count}) must be {least} to {CountLimit}.";
        }

        if (ProtocolPeriod < 2 * ProbeTimeout)
            yield return $"{nameof(ProtocolPeriod)} ({ProtocolPeriod}) must be at least twice {nameof(ProbeTimeout)} ({ProbeTimeout}).";
        if (ProbeTimeout < ProbeTimeoutMin)
            yield return $"{nameof(ProbeTimeout)} ({ProbeTimeout}) must be at least {nameof(ProbeTimeoutMin)} ({ProbeTimeoutMin}).";
        if (PenaltyDoubledMax < PenaltyStep)
            yield return $"{nameof(PenaltyDoubledMax)} ({PenaltyDoubledMax}) must be at least {nameof(PenaltyStep)} ({PenaltyStep}).";
        if (DeadProbePeriodMax < ProtocolPeriod)
            yield return $"{nameof(DeadProbePeriodMax)} ({DeadProbePeriodMax}) must be at least {nameof(ProtocolPeriod)} ({ProtocolPeriod}).";
        if (SeedRetryMax < SeedRetryFirst)
            yield return $"{nameof(SeedRetryMax)} ({SeedRetryMax}) must be at least {nameof(SeedRetryFirst)} ({SeedRetryFirst}).";
        if (SuspicionConfirmations >= RecordCodec.ReportersMax)
            yield return $"{nameof(SuspicionConfirmations)} ({SuspicionConfirmations}) must be below {RecordCodec.ReportersMax}: an update names no more reporters.";
    }

    /// <summary>Returns the duration of a suspicion among <paramref name="members"/> live members, after the specified number of
    /// confirmations. <paramref name="penalty"/> is added to the minimum duration.</summary>
    /// <returns>Max - (Max - Min) ln(C + 1) / ln(K + 1), as in Lifeguard section IV.B. K is <see cref="ConfirmationsEnough"/>.</returns>
    public TimeSpan SuspicionTimeout(int members, int confirmations, TimeSpan penalty = default) =>
        SuspicionTimeout(SuspicionTimeout(members) + penalty, members, confirmations);

    /// <summary>
    /// Returns the duration of a suspicion whose minimum duration is <paramref name="min"/>, after the specified number of confirmations.
    /// </summary>
    internal TimeSpan SuspicionTimeout(TimeSpan min, int members, int confirmations)
    {
        var enough = ConfirmationsEnough(members);
        if (enough <= 0 || confirmations >= enough) return min;
        var thousandths = (long)Math.Round(1000 * Math.Log(confirmations + 1) / Math.Log(enough + 1));
        var max = SuspicionMaxFactor * min;
        return max - (max - min) / 1000 * thousandths;
    }

    /// <summary>Returns the number of confirmations that reduce a suspicion to its minimum duration among <paramref name="members"/> live
    /// members, or 0 if no other member could confirm it.</summary>
    public int ConfirmationsEnough(int members) => Math.Max(0, Math.Min(SuspicionConfirmations, members - 2));

    /// <summary>Returns the minimum duration of a suspicion among <paramref name="members"/> live members.</summary>
    public TimeSpan SuspicionTimeout(int members)
    {
        var thousandths = Math.Max(SuspicionPeriodsMin * 1000L, (long)Math.Round(SuspicionFactor * 1000 * Math.Log10(members + 1)));
        return ProtocolPeriod / 1000 * thousandths;
    }

    /// <summary>Returns the interval between a node's contacts with seeds. It grows with <paramref name="members"/>, so that the total load
    /// never exceeds that of 100 members.</summary>
    public TimeSpan SeedContactWait(int members) => SeedContactPeriod / 100 * Math.Max(100, members);

    /// <summary>Returns the number of times that each of <paramref name="members"/> live members sends an update (SWIM section
    /// 4.1).</summary>
    public int RetransmitBudget(int members) =>
        Math.Max(RetransmitMin, RetransmitFactor * (32 - int.LeadingZeroCount(members)));

    // This many member records of the maximum size still fit in one push-pull message. The same limit serves for the other counts, which
    // are far smaller in practice.
    private const int CountMax = 5_000;

    private IEnumerable<(string Name, TimeSpan Duration)> Durations() =>
    [
        (nameof(ProtocolPeriod), ProtocolPeriod), (nameof(ProbeTimeout), ProbeTimeout), (nameof(ProbeTimeoutMin), ProbeTimeoutMin),
        (nameof(PenaltyStep), PenaltyStep),
        (nameof(PenaltyDoubledMax), PenaltyDoubledMax), (nameof(PenaltyHalfLife), PenaltyHalfLife), (nameof(GossipPeriod), GossipPeriod),
        (nameof(PushPullPeriod), PushPullPeriod), (nameof(PushPullTimeout), PushPullTimeout),
        (nameof(DeadProbePeriodMax), DeadProbePeriodMax),
        (nameof(SeedRetryFirst), SeedRetryFirst), (nameof(SeedRetryMax), SeedRetryMax), (nameof(SeedContactPeriod), SeedContactPeriod),
        (nameof(LoopLateness), LoopLateness), (nameof(RefusedSuspicion), RefusedSuspicion), (nameof(SpreadKept), SpreadKept),
        (nameof(DeafnessMax), DeafnessMax), (nameof(ClockJump), ClockJump), (nameof(PersistDelay), PersistDelay),
    ];

    private IEnumerable<(string Name, int Count, int Least)> Counts() =>
    [
        (nameof(IndirectProbes), IndirectProbes, 0), (nameof(LocalHealthMax), LocalHealthMax, 0),
        (nameof(TimeoutDeviations), TimeoutDeviations, 1), (nameof(DoubtedFailures), DoubtedFailures, 2),
        (nameof(IndirectProbesMoreWhenLossy), IndirectProbesMoreWhenLossy, 0), (nameof(LossPerMilleHigh), LossPerMilleHigh, 0),
        (nameof(RecusalScore), RecusalScore, 1),
        (nameof(SuspicionFactor), SuspicionFactor, 1), (nameof(SuspicionPeriodsMin), SuspicionPeriodsMin, 1),
        (nameof(SuspicionMaxFactor), SuspicionMaxFactor, 1), (nameof(SuspicionConfirmations), SuspicionConfirmations, 0),
        (nameof(SuspicionChecks), SuspicionChecks, 0),
        (nameof(GossipFanout), GossipFanout, 1), (nameof(GossipPacketsMax), GossipPacketsMax, 1),
        (nameof(RetransmitFactor), RetransmitFactor, 1),
        (nameof(RetransmitMin), RetransmitMin, 1), (nameof(FarewellPeers), FarewellPeers, 0), (nameof(MembersMax), MembersMax, 1),
    ];
}
