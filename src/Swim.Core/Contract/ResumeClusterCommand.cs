using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Ends the pause in which a restored cluster starts.</summary>
public sealed record ResumeClusterCommand : SystemCommand
{
    internal override bool IsRead => false;

    internal override int OwnerLevel => LanguageLevel.OfBackups;

    internal static WireForm<ResumeClusterCommand> Form =>
        CommandForm.Of<ResumeClusterCommand>(0, static (ref _, _) => { }, static (ref _, _, _) => new());
}

/// <summary>The cluster is not paused.</summary>
/// <param name="WasPaused">False where the command has changed nothing.</param>
/// <param name="Acked">How durable that is.</param>
public sealed record ClusterResumed(bool WasPaused, AckLevel Acked) : Reply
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

/// <summary>This node has learned that its cluster is paused, or that the pause is over.</summary>
public sealed record ClusterPauseChanged(bool IsPaused) : Notice;
