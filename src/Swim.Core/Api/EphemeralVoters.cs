using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>The voters of a majority workflow are fixed when it is stored. One rollout of ephemeral members replaces them all.</summary>
internal static class EphemeralVoters
{
    /// <summary>Why a workflow with these canonical bytes is not taken; null where it is.</summary>
    public static Refused? WhyNot(ReplicaCall call, ReadOnlySpan<byte> definition) =>
        CanonicalWorkflow.IsMajority(definition) && call.Placement.Ephemeral is { } member
            ? new Refused(RefusalReason.FailedPrecondition, "EPHEMERAL_MEMBER",
                $"'consistency: majority' needs members that keep their disks, but member {member.Meta.Name} is ephemeral. "
                + "Use 'consistency: any', or give the nodes volumes.")
            : null;
}
