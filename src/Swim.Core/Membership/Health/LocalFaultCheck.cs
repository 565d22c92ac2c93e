namespace Swim.Core.Membership;

/// <summary>Specifies why a node doesn't trust its own evidence that a member has failed.</summary>
internal enum DoubtReason : byte
{
    /// <summary>The member has sent a packet in the meantime, so it is up even though it doesn't answer.</summary>
    RecentTraffic,

    /// <summary>No helper responded either, so this node may not be receiving.</summary>
    NacksMissing,

    /// <summary>Several members seem to have failed at once, so this node may be cut off instead.</summary>
    SeveralAtOnce,

    /// <summary>This node hasn't heard from any member recently, so it is probably isolated.</summary>
    HearsNobody,
}

/// <summary>
/// Decides whether a failed probe may be this node's own fault, in which case the failure detector probes again before it suspects the
/// member. Every reason except recent traffic delays the suspicion by only one probe, so that a node that really is alone eventually
/// reports the failures.
/// </summary>
internal sealed class LocalFaultCheck(SwimOptions options)
{
    private int _consecutiveFailures;

    public void OnAck() => _consecutiveFailures = 0;

    /// <summary>
    /// Returns the reason to probe again, or null if the target may be suspected. <paramref name="wasHeard"/> is true if the target has
    /// sent a packet during the probe. If <paramref name="isSuspectedByOthers"/> is true, other nodes have seen the same failure, so it
    /// isn't a local fault.
    /// </summary>
    public DoubtReason? OnProbeFailed(Probe probe, bool isSuspectedByOthers, bool wasHeard)
    {
        if (!options.DoubtsItself) return null;
        if (!probe.IsRetry && !isSuspectedByOthers) _consecutiveFailures++;
        return probe switch
        {
            _ when wasHeard => DoubtReason.RecentTraffic,
            _ when isSuspectedByOthers => null,
            { IsRetry: true } => null,
            { AreAllNacksMissing: true } => DoubtReason.NacksMissing,
            _ when _consecutiveFailures >= options.DoubtedFailures => DoubtReason.SeveralAtOnce,
            _ => null,
        };
    }
}
