using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// What a command needs of the cluster: that every member, down or not, understands its language level, and that the cluster uses the
/// level before anything of it is stored. Design: docs/internals/network-and-upgrades.md.
/// </summary>
internal static class NeededLevel
{
    /// <summary>The answer of an owner that stores a workflow and cannot read it.</summary>
    public static Refused NotReadable =>
        new(RefusalReason.Unavailable, "NEWER_LANGUAGE", "This node's version is too old to read the workflow. Another node can answer.");

    /// <summary>The level that the cluster has to use for the command; 0 for all that the first release has.</summary>
    public static int Of(BucketCommand command, int least = 0) => Math.Max(command.ClusterLevel, least);

    /// <summary>The refusal that names the member which does not understand that level; null where all do.</summary>
    public static Refused? WhyNot(ReplicaCall call, int level)
    {
        if (level == 0 || call.Placement.Lowest is not { } lowest || lowest.Meta.Level >= level) return null;
        return new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD",
            $"This needs language level {level}, but member {lowest.Meta.Name} ({lowest.Id}, {EnumName.Of(lowest.State)}) understands "
            + $"only {lowest.Meta.Level}. Upgrade it, or remove it with 'swim remove' if it does not come back.");
    }

    /// <summary>Why an owner does not store it now; null where it does.</summary>
    public static Refused? WhyNotStore(ReplicaCall call, CellStore store, BucketCommand command)
    {
        if (Of(command) is var level && WhyNot(call, level) is { } refusal) return refusal;
        return level <= store.System.Level.Value ? null : new Refused(
            RefusalReason.Unavailable, "LEVEL_NOT_YET_HERE",
            $"This node has not heard yet that the cluster uses language level {level}. Try again.");
    }
}
