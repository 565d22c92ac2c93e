using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>A permit, and the planner that requested it.</summary>
internal readonly record struct IssuedPermit(PermitId Id, NodeId Planner);

/// <summary>A permit that counts against its limit, as one node reports it to another.</summary>
/// <param name="Permit">The permit. The start of a rate limit needs no planner.</param>
/// <param name="Left">How much longer the permit counts, unless it is renewed.</param>
/// <param name="RateMax">The limit's maximum if this is a start under a rate limit, and otherwise 0.</param>
internal sealed record CountedPermit(IssuedPermit Permit, TimeSpan Left, int RateMax = 0)
{
    public bool IsRateStart => RateMax > 0;
}

/// <summary>A process that has gone down or is about to, and how much longer that matters.</summary>
internal readonly record struct EndedProcess(NodeId Node, ulong Epoch, TimeSpan Left);

/// <summary>What a node knows about the use of limits.</summary>
/// <param name="Permits">The permits that count.</param>
/// <param name="Crashes">The processes that some node saw go down without a farewell, and whose permits may still be valid.</param>
/// <param name="Farewells">The processes whose last counts are part of these.</param>
/// <param name="StartupWait">How much longer a crash from before this node's start, which it can't know of, may matter.</param>
internal sealed record LimitCounts(
    IReadOnlyList<CountedPermit> Permits, IReadOnlyList<EndedProcess> Crashes, IReadOnlyList<EndedProcess> Farewells, TimeSpan StartupWait);

/// <summary>A new owner's request for the counts of the limits in its buckets.</summary>
/// <param name="Round">Identifies the request. It changes with the sender's view of the cluster.</param>
/// <param name="Members">A hash of the members that the sender believes to be up, with their epochs.</param>
/// <param name="Buckets">The buckets whose limits the sender owns.</param>
internal sealed record LimitCountsAsk(ulong Round, ulong Members, BucketSet Buckets) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The reply to <see cref="LimitCountsAsk"/>. It also confirms that the sender owns none of those limits.</summary>
internal sealed record LimitCountsTell(ulong Round, LimitCounts Counts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The last counts of a process that is shutting down. It no longer grants or uses any new permit.</summary>
internal sealed record LimitFarewell(ulong Epoch, LimitCounts Counts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Confirms the <see cref="LimitFarewell"/> of the process with this epoch.</summary>
internal sealed record LimitFarewellAck(ulong Epoch) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Asks the receiver to tell <paramref name="Owner"/> which of these permits are no longer in use.</summary>
internal sealed record PermitQuery(NodeId Owner, IReadOnlyList<IssuedPermit> Permits) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The reply to <see cref="PermitQuery"/>. It isn't sent if it would be empty.</summary>
internal sealed record PermitsEnded(IReadOnlyList<IssuedPermit> Permits) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}
