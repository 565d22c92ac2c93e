using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Resumes a cluster that was restored from a backup. Such a cluster starts in a paused state. The reply is <c>ClusterResumed</c>.
/// </summary>
internal sealed record ResumeClusterCommand : SystemCommand
{
    internal override bool IsRead => false;

    internal static WireForm<ResumeClusterCommand> Form =>
        CommandForm.Of<ResumeClusterCommand>(0, static (ref _, _) => { }, static (ref _, _, _) => new());
}

/// <summary>The reply to a <c>ResumeClusterCommand</c>, which confirms that the cluster isn't paused.</summary>
/// <param name="WasPaused">False if no member that replied knew of a pause.</param>
/// <param name="Acked">How durable the change is.</param>
internal sealed record ClusterResumed(bool WasPaused, AckLevel Acked) : Reply
{
    internal static WireForm<ClusterResumed> Form => new(
        2,
        static (ref to, reply) =>
        {
            to.Write(reply.WasPaused);
            to.Write((byte)reply.Acked);
        },
        static (ref from) => new(from.ReadBoolean(), from.ReadOneOf(AckLevel.None, AckLevel.All)));
}

/// <summary>Reports that this node has learned that its cluster is paused, or has been resumed.</summary>
internal sealed record ClusterPauseChanged(bool IsPaused) : Notice;
