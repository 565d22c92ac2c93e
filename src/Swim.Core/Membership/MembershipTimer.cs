using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>
/// The kinds of <see cref="NodeTimer"/> that <c>MembershipCore</c> sets. A timer's token is its due time, by which an outdated timer is
/// recognized. Its subject is the probe's sequence number or the suspect's ID, or 0 for the other kinds.
/// </summary>
internal enum MembershipTimer
{
    /// <summary>Start the next probe.</summary>
    Period = 1,

    /// <summary>Send a round of gossip.</summary>
    Gossip,

    /// <summary>The probe with this sequence number got no direct response in time.</summary>
    ProbeDirect,

    /// <summary>The probe got no indirect response in time either.</summary>
    ProbeIndirect,

    /// <summary>Tell the node that requested an indirect probe that the target hasn't responded yet.</summary>
    RelayNack,

    /// <summary>Discard the probe with this sequence number.</summary>
    ProbeEnd,

    /// <summary>The suspicion of this member has expired.</summary>
    Suspicion,

    /// <summary>Probe a dead member.</summary>
    DeadProbe,

    /// <summary>Start a push-pull with a random member.</summary>
    PushPull,

    /// <summary>Contact seeds.</summary>
    Seeds,

    /// <summary>Save the known members.</summary>
    Persist,
}
