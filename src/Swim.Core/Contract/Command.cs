using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The base type of the API requests that the core serves. A command comes from a client, or from another node that forwards it on a
/// client's behalf. Every command gets exactly one <c>Reply</c>.
/// </summary>
internal abstract record Command
{
    /// <summary>
    /// The authenticated caller, for commands whose caller is stored with the workflow. It is null on a node without TLS.
    /// </summary>
    public Principal? By { get; init; }

    /// <summary>True if the command changes nothing. A node serves such a command even if its disk is full or its clock is wrong.</summary>
    internal abstract bool IsRead { get; }

    /// <summary>The workflow or schedule that the command applies to. The ID is zero if there is none.</summary>
    internal virtual (string Namespace, WorkflowId Id) Subject => ("", default);
}

/// <summary>A command that is forwarded to one owner of a bucket (a partition of the stored workflows), and served there.</summary>
internal abstract record BucketCommand : Command
{
    internal abstract int Bucket { get; }

    /// <summary>
    /// The language level that must be active before the command's data is stored. Override it for data that a member at
    /// <see cref="ClusterVersion.Minimum"/> would misread, and call <c>LevelRequirements.CheckCanStore</c> where the command is served.
    /// </summary>
    internal virtual int RequiredLevel => ClusterVersion.Minimum;

    /// <summary>The owner to try before the others, provided that it is an acting owner of the bucket.</summary>
    internal virtual NodeId PreferredOwner => NodeId.None;

    /// <summary>
    /// The extra time that a healthy owner may need, such as for a requested wait or to read a large document. It extends the command's
    /// timeouts.
    /// </summary>
    internal virtual TimeSpan ServiceTime => TimeSpan.Zero;

    /// <summary>The extra time that the command may need to cross a slow link. It extends the command's timeouts.</summary>
    internal virtual TimeSpan TransferTime => TimeSpan.Zero;
}

/// <summary>A command that applies to one workflow.</summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow's ID, which determines its bucket and therefore its owners.</param>
internal abstract record WorkflowCommand(string Namespace, WorkflowId Id) : BucketCommand
{
    internal override int Bucket => Buckets.BucketOf(Id.Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, Id);
}

/// <summary>
/// A command that applies to the cluster itself. It is served by an owner of the system bucket, which stores cluster-wide state.
/// </summary>
internal abstract record SystemCommand : BucketCommand
{
    internal override int Bucket => Buckets.System;
}

/// <summary>The base type of the responses to a <see cref="Command"/>.</summary>
internal abstract record Reply;

/// <summary>
/// Tells the host to deliver a reply to the caller whose command was passed to the core with <paramref name="CommandId"/>.
/// </summary>
internal sealed record Answer(long CommandId, Reply Reply) : Output
{
    /// <summary>
    /// The command, if this node served it during the same turn (batch of inputs), and otherwise null. Such a reply may report state that
    /// isn't on any disk yet.
    /// </summary>
    internal Command? LocalCommand { get; init; }
}

/// <summary>How durable a write was when it was acknowledged. Each level includes the levels before it.</summary>
internal enum AckLevel : byte
{
    /// <summary>No level was reached.</summary>
    None = 0,

    /// <summary>Only stand-ins, which temporarily replace owners that are down, have stored the write.</summary>
    Hinted = 1,

    /// <summary>The write is on the disk of one owner.</summary>
    Local = 2,

    /// <summary>
    /// The write is on the disks of two acting owners (owners that are up, or their stand-ins), or of one if the cluster has a single
    /// member. This is the default.
    /// </summary>
    K = 3,

    /// <summary>The write is on the disk of every home owner.</summary>
    All = 4,
}

/// <summary>Extension methods for <c>AckLevel</c>.</summary>
internal static class AckLevels
{
    /// <summary>Returns the default level if a submission hasn't specified one.</summary>
    public static AckLevel OrDefault(this AckLevel level) => level == AckLevel.None ? AckLevel.K : level;
}
