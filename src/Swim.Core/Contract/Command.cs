using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>A request from outside or from another node on behalf of one. Every command is answered exactly once.</summary>
public abstract record Command
{
    /// <summary>Who gave it, where that is kept with the workflow; null on a node without TLS.</summary>
    public Principal? By { get; init; }

    /// <summary>
    /// A language level that all members must understand, although the command's bytes do not show it. It stays on the asking node.
    /// </summary>
    public int LeastLevel { get; init; }

    /// <summary>True where it changes nothing. It is then served also by a node whose disk is full or whose clock is off.</summary>
    internal abstract bool IsRead { get; }

    /// <summary>The language level that an owner needs to read it.</summary>
    internal abstract int OwnerLevel { get; }

    /// <summary>The workflow or schedule that it is about; a zero ID for none.</summary>
    internal virtual (string Namespace, WorkflowId Id) Subject => ("", default);
}

/// <summary>A command that one owner of a bucket serves.</summary>
public abstract record BucketCommand : Command
{
    internal abstract int Bucket { get; }

    /// <summary>The language level of what it stores. The cluster has to use that level first.</summary>
    internal virtual int ClusterLevel => 0;

    /// <summary>The owner that is asked before the others, if it acts for the bucket.</summary>
    internal virtual NodeId FirstAsked => NodeId.None;

    /// <summary>What it may take on an owner that is well: a wait that was asked for, or reading a large document.</summary>
    internal virtual TimeSpan OwnTime => TimeSpan.Zero;

    /// <summary>What it may take on its way over a thin link.</summary>
    internal virtual TimeSpan TransferTime => TimeSpan.Zero;
}

/// <summary>A command about one workflow.</summary>
/// <param name="Namespace">Must be the one that it was submitted to.</param>
/// <param name="Id">Which one; its bucket says who owns it.</param>
public abstract record WorkflowCommand(string Namespace, WorkflowId Id) : BucketCommand
{
    internal override int Bucket => Buckets.BucketOf(Id.Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, Id);
}

/// <summary>A command about the cluster itself.</summary>
public abstract record SystemCommand : BucketCommand
{
    internal override int Bucket => Buckets.System;
}

/// <summary>The answer to a <see cref="Command"/>.</summary>
public abstract record Reply;

/// <summary>A command's answer, for the caller that gave it <paramref name="CommandId"/>.</summary>
public sealed record Answer(long CommandId, Reply Reply) : Output
{
    /// <summary>The command, where this node has served it within the turn: the reply may tell of what no disk has yet.</summary>
    internal Command? ServedHere { get; init; }
}

/// <summary>How far a write had spread when it was answered; each level includes the ones before it.</summary>
public enum AckLevel : byte
{
    /// <summary>Nothing reached.</summary>
    None = 0,

    /// <summary>Only stand-ins hold it.</summary>
    Hinted = 1,

    /// <summary>On the disk of one owner.</summary>
    Local = 2,

    /// <summary>On the disks of min(2, members) acting owners; the default.</summary>
    K = 3,

    /// <summary>On the disks of every home owner.</summary>
    All = 4,
}

internal static class AckLevels
{
    /// <summary>The level that counts where a submission has named none.</summary>
    public static AckLevel OrDefault(this AckLevel level) => level == AckLevel.None ? AckLevel.K : level;
}
