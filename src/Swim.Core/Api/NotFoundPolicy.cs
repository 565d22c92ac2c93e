using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Decides when enough owners have replied "not found" for <c>CommandRelay</c> to report that something doesn't exist. Normally that takes
/// a majority of the bucket's home owners (the owners that the ring assigns). Lookups of keys and schedules can do without some owners that
/// are down, so that a cluster of two can answer during a deployment. To repair with a node means to copy the writes that are missing here
/// from it. A node that reaches no majority of the members never tells a client "not found", and no node denies a workflow ID while a
/// member may have accepted that workflow alone. See docs/internals/state.md.
/// </summary>
internal sealed class NotFoundPolicy(TurnContext turn, RepairedPeerTracker repairedPeers)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Evaluates the replies so far, after an owner has sent <paramref name="notFound"/>. Returns the final reply, or null if more owners
    /// must be asked.
    /// </summary>
    public Refused? Evaluate(RelayedCommand relay, Refused notFound)
    {
        var placement = turn.Placement;
        var homeOwners = placement.Map.HomeOwners(relay.Command.Bucket).ToArray();
        var missing = Array.FindAll(homeOwners, home => !relay.NotFoundBy.Contains(home));

        // Even if most owners are on this side, the other side can have accepted the workflow. Replaced members aren't running.
        var isInMinority = relay.IsFromClient && turn.IsInMinorityOrDemoted && notFound.Code != "TASK_NOT_FOUND"
            && !AreAllMissingMembersReplaced();
        if (2 * missing.Length < homeOwners.Length && !isInMinority) return notFound;
        var haveAllAnswered = placement.ActingOwners(relay.Command.Bucket).All(relay.NotFoundBy.Contains) && missing.All(placement.IsDown);
        if (!haveAllAnswered || missing.Length == 0 || turn.IsDiskFull) return null;

        var hasOwnerAnswered = missing.Length < homeOwners.Length;
        if (notFound.Code == "TASK_NOT_FOUND") return notFound;
        // A caller with a workflow ID knows that the workflow was stored, so no owner can be skipped. The command fails immediately only if
        // the missing owners shut down cleanly after a repair. Otherwise it waits for them.
        if (relay is { IsFromClient: true, Command: not (FindCommand or ScheduleCommand) })
            return hasOwnerAnswered && missing.All(repairedPeers.IsStoppedAndRepaired) ? OwnerDownRejection(missing[0]) : null;
        // Clients read a schedule before they create it, and the survivor of a crash must still be able to do that.
        var mustBeCertain = relay is { IsFromClient: true, Command: not ScheduleCommand { Action: ScheduleAction.Get } };
        return missing.Where(owner => isInMinority || !CanSkip(owner, hasOwnerAnswered, mustBeCertain)).ToList() is [var needed, ..]
            ? OwnerDownRejection(needed)
            : notFound;
    }

    /// <summary>
    /// Returns the reply for a client once all owners have been asked. That is <c>PendingNotFound</c>, unless it denies a workflow ID that
    /// some member may have accepted alone. Any member can do that, because a node that is cut off stands in for the owners.
    /// </summary>
    public Refused Conclude(RelayedCommand relay)
    {
        var (notFound, placement) = (relay.PendingNotFound!, turn.Placement);
        if (!DeniesId(relay.Command, notFound)) return notFound;
        var unheard = placement.OtherHolders.Where(member => !relay.NotFoundBy.Contains(member)).ToList();
        if (unheard.FindAll(MayHaveWorkedAlone) is [var down, ..]) return OwnerDownRejection(down);
        var mayHaveIt = unheard.Intersect(relay.Owners.Concat(repairedPeers.Unrepaired)).Where(member => !placement.IsDown(member));
        return mayHaveIt.ToList() is [var slow, ..] ? SlowMemberRejection(slow) : notFound;

        bool MayHaveWorkedAlone(NodeId member) =>
            placement.IsDown(member) && !placement.IsReplaced(member) && !repairedPeers.HasStoppedInStep(member);
    }

    // The ID of a Hangfire job is a key, and a node in a minority runs such a job like any other without a user's key.
    private static bool DeniesId(Command command, Refused notFound) => command switch
    {
        FindCommand find => find.Key.StartsWith(GeneratedKeyPrefixes.HangfireJob, StringComparison.Ordinal),
        SignalCommand { IsForSuccessor: true } => false,
        _ => notFound.Code is "NOT_FOUND" or "PARENT_NOT_FOUND",
    };

    // Returns true if "not found" may be reported without this owner, because little can be missed. In a cluster of two, this node must
    // have repaired with the other member (its partner), which may still be accepting work unless it was stopped. Otherwise this node must
    // have repaired since its startup, and the owner must have been stopped or replaced.
    private bool CanSkip(NodeId owner, bool hasOwnerAnswered, bool mustBeCertain)
    {
        var placement = turn.Placement;
        var wasStopped = placement.WasStopped(owner, placement.EpochOf(owner));
        if (owner == placement.Partner) return hasOwnerAnswered && repairedPeers.HasCopiedWorkOf(owner) && (wasStopped || !mustBeCertain);
        return repairedPeers.HasAny && (placement.IsReplaced(owner) || (hasOwnerAnswered && wasStopped));
    }

    private bool AreAllMissingMembersReplaced() =>
        turn.Placement.OtherHolders.Where(turn.Placement.IsDown).ToList() is [_, ..] down && down.TrueForAll(turn.Placement.IsReplaced);

    private Refused SlowMemberRejection(NodeId member) => new(
        RefusalReason.Unavailable, "NO_REPLICA_REACHABLE",
        $"Member {turn.Placement.NameOf(member)} may have it, but hasn't answered or has only just returned. Try again.");

    private Refused OwnerDownRejection(NodeId owner)
    {
        var message = $"No running node has it, but member {turn.Placement.NameOf(owner)} is down and may have it. "
            + $"Start that member, or remove it with '{repairedPeers.RemovalCommandFor(owner)}' if it is gone for good.";
        return new Refused(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE", message) { RetryAfter = RetryAfter };
    }
}
