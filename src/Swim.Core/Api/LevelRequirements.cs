using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Checks that the cluster supports a command's language level, the version number that tells which nodes understand a feature. Every
/// member must support the level, even a member that is down. The cluster must also have been raised to that level before anything that
/// needs it is stored. See docs/internals/network-and-upgrades.md.
/// </summary>
internal static class LevelRequirements
{
    /// <summary>The reply of an owner that stores a workflow, but is too old to read it.</summary>
    public static Refused NotReadable =>
        new(RefusalReason.Unavailable, "NEWER_LANGUAGE", "This node's version is too old to read the workflow. Another node can answer.");

    /// <summary>
    /// Returns the level that the cluster must use for the command. It is 0 for everything that the first release supports.
    /// </summary>
    public static int Of(BucketCommand command, int minimum = 0) => Math.Max(command.ClusterLevel, minimum);

    /// <summary>Returns a rejection that names a member which doesn't support the level, or null if all members support it.</summary>
    public static Refused? CheckMembers(TurnContext turn, int level)
    {
        if (level == 0 || turn.Placement.Lowest is not { } lowest || lowest.Meta.Level >= level) return null;
        return new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD",
            $"This needs language level {level}, but member {lowest.Meta.Name} ({lowest.Id}, {EnumName.Of(lowest.State)}) understands "
            + $"only {lowest.Meta.Level}. Upgrade it, or remove it with 'swim remove' if it does not come back.");
    }

    /// <summary>Returns the reason why this owner can't store the command's data yet, or null if it can.</summary>
    public static Refused? CheckCanStore(TurnContext turn, CellStore store, BucketCommand command)
    {
        if (Of(command) is var level && CheckMembers(turn, level) is { } rejection) return rejection;
        return level <= store.System.Level.Value ? null : new Refused(
            RefusalReason.Unavailable, "LEVEL_NOT_YET_HERE",
            $"This node has not heard yet that the cluster uses language level {level}. Try again.");
    }
}
