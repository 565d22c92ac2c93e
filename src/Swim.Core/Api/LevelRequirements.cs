using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Keeps data out of the cluster until the language level that it needs is active. The level is the version number that tells which formats
/// every member understands. See docs/internals/network-and-upgrades.md.
/// </summary>
internal static class LevelRequirements
{
    /// <summary>The reply of an owner that stores a workflow, but is too old to read it.</summary>
    public static Refused NotReadable =>
        new(RefusalReason.Unavailable, "NEWER_LANGUAGE", "This node's version is too old to read the workflow. Another node can answer.");

    /// <summary>
    /// Returns the rejection for a request that needs a level above the active one, or null. A request never raises the level, because
    /// that would rule out a downgrade without the operator's consent.
    /// </summary>
    public static Refused? CheckActive(int required, int active)
    {
        if (required <= Math.Max(active, ClusterVersion.Minimum)) return null;
        return new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD",
            $"This feature needs language level {required}, which the cluster doesn't use yet. Upgrade all nodes to the new release first, "
            + "and then run 'swim level raise'.");
    }

    /// <summary>Returns a rejection that names a member which doesn't support the level, even one that is down, or null.</summary>
    public static Refused? CheckMembers(TurnContext turn, int level)
    {
        if (turn.Placement.Lowest is not { } lowest || lowest.Meta.Level >= level) return null;
        return new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD",
            $"This needs language level {level}, but member {lowest.Meta.Name} ({lowest.Id}, {EnumName.Of(lowest.State)}) understands "
            + $"only {lowest.Meta.Level}. Upgrade it, or remove it with 'swim remove' if it does not come back.");
    }

    /// <summary>
    /// Returns a retryable rejection if this owner hasn't heard yet of the level that the command needs, or null. The node that received
    /// the command has already checked that the level is active.
    /// </summary>
    public static Refused? CheckCanStore(TurnContext turn, CellStore store, BucketCommand command)
    {
        var level = command.RequiredLevel;
        return store.System.Level.IsActive(level) ? null : new Refused(
            RefusalReason.Unavailable, "LEVEL_NOT_YET_HERE",
            $"Member {turn.Placement.NameOf(turn.Self)} has not heard yet that the cluster uses language level {level}. Try again.");
    }
}
