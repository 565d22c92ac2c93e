using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Api;

/// <summary>Decides when enough owners have said that something does not exist. Design: docs/internals/state.md.</summary>
internal sealed class Absence(ReplicaCall call, CopiedPeers copied)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>An owner has answered <paramref name="unknown"/>. Gives the final reply, or null to go on asking.</summary>
    public Refused? Judge(Relay relay, Refused unknown)
    {
        var placement = call.Placement;
        var homes = placement.Map.HomeOwners(relay.Command.Bucket).ToArray();
        var missing = Array.FindAll(homes, home => !relay.NotFoundBy.Contains(home));
        if (2 * missing.Length < homes.Length) return unknown;
        var haveAllAnswered = placement.ActingOwners(relay.Command.Bucket).All(relay.NotFoundBy.Contains) && missing.All(placement.IsDown);
        if (!haveAllAnswered || missing.Length == 0 || call.IsDiskFull) return null;

        var hasOwnerAnswered = missing.Length < homes.Length;
        if (unknown.Code == "TASK_NOT_FOUND") return unknown;
        // Whoever has an ID knows that the workflow was stored. An owner that may have worked alone is awaited, and none is left out.
        if (relay is { IsFromClient: true, Command: not (FindCommand or ScheduleCommand) })
            return hasOwnerAnswered && missing.All(copied.IsStoppedAndCopied) ? CannotTell(missing[0]) : null;
        if (relay.IsFromClient && call.Settings.StrictLookups) return CannotTell(missing[0]);
        return missing.Where(owner => !IsDispensable(owner, hasOwnerAnswered)).ToList() is [var needed, ..] ? CannotTell(needed) : unknown;
    }

    private bool IsDispensable(NodeId owner, bool hasOwnerAnswered)
    {
        var placement = call.Placement;
        if (owner == placement.Partner) return hasOwnerAnswered && copied.Has(owner);
        var wasStopped = placement.WasStopped(owner, placement.EpochOf(owner));
        return copied.HasAny && (placement.IsReplaced(owner) || (hasOwnerAnswered && wasStopped));
    }

    private Refused CannotTell(NodeId owner)
    {
        var message = $"No running node has it, but member {call.Placement.NameOf(owner)} is down and may have it. "
            + $"Start that member, or remove it with '{copied.RemovalOf(owner)}' if it is gone for good.";
        return new Refused(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE", message) { RetryAfter = RetryAfter };
    }
}
