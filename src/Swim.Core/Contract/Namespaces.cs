using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What a namespace may have in the whole cluster; 0 is no limit.</summary>
/// <param name="Name">The namespace.</param>
/// <param name="Workflows">Top-level workflows that have not ended.</param>
/// <param name="Queued">Tasks that have not started.</param>
/// <param name="Rate">Submissions within the period.</param>
/// <param name="PeriodMs">That period.</param>
public sealed record NamespaceLimits(string Name, long Workflows = 0, long Queued = 0, long Rate = 0, long PeriodMs = 0)
{
    /// <summary>Namespaces with limits. Every member keeps them all.</summary>
    public const int CountMax = 1_000;

    /// <summary>The language level that has them.</summary>
    internal const int Level = 2;

    internal bool IsAny => Workflows > 0 || Queued > 0 || Rate > 0;

    /// <summary>The bucket whose first active owner keeps the namespace's count.</summary>
    internal static int BucketOf(string name) => Buckets.BucketOf(StableHash.Of(name));

    internal static NamespaceLimits Read(ref MessagePackReader reader) => reader.ReadFields(5, static (ref from) =>
        new NamespaceLimits(
            from.ReadText(1_024), from.ReadCount(), from.ReadCount(), from.ReadCount(), from.ReadCount()));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(5);
        writer.Write(Name);
        writer.Write(Workflows);
        writer.Write(Queued);
        writer.Write(Rate);
        writer.Write(PeriodMs);
    }
}

/// <summary>Show the namespaces that have limits; first set those of one, unless <paramref name="Set"/> is null.</summary>
public sealed record NamespacesCommand(NamespaceLimits? Set) : SystemCommand
{
    internal override bool IsRead => Set is null;

    internal override int OwnerLevel => NamespaceLimits.Level;

    internal override int ClusterLevel => Set is null ? 0 : NamespaceLimits.Level;

    internal static WireForm<NamespacesCommand> Form => CommandForm.Of<NamespacesCommand>(
        1,
        static (ref to, command) => to.WriteOptional(command.Set, static (ref inner, set) => set.Write(ref inner)),
        static (ref from, _, _) => new(from.ReadOptional(NamespaceLimits.Read)));
}

/// <summary>Ascending by name.</summary>
public sealed record NamespacesShown(IReadOnlyList<NamespaceLimits> All) : Reply
{
    internal static WireForm<NamespacesShown> Form => new(
        1,
        static (ref to, reply) => to.WriteList(reply.All, static (ref inner, one) => one.Write(ref inner)),
        static (ref from) => new(from.ReadList(NamespaceLimits.Read)));
}

/// <summary>Count a new workflow of so many tasks against its namespace's limits. With a zero ID, only tell what is in use.</summary>
public sealed record AdmitCommand(string Namespace, WorkflowId Id = default, int Tasks = 0) : BucketCommand
{
    internal override bool IsRead => Id == default;

    internal override int OwnerLevel => NamespaceLimits.Level;

    internal override int Bucket => NamespaceLimits.BucketOf(Namespace);

    internal static WireForm<AdmitCommand> Form => CommandForm.Of<AdmitCommand>(
        1,
        static (ref to, admit) => to.Write(admit.Tasks),
        static (ref from, space, id) => new(space, id, from.ReadIndex()),
        static admit => (admit.Namespace, admit.Id));
}

/// <summary>What a namespace has: workflows that have not ended, and tasks that have not started.</summary>
public sealed record NamespaceUse(long Workflows, long Queued) : Reply
{
    internal static WireForm<NamespaceUse> Form => new(1, static (ref to, use) => use.Write(ref to), Read);

    internal static NamespaceUse Read(ref MessagePackReader reader) => reader.ReadFields(2, static (ref from) =>
        new NamespaceUse(from.ReadCount(), from.ReadCount()));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(Workflows);
        writer.Write(Queued);
    }
}

/// <summary>What the sender plans of a namespace, and the workflows that are new in that count, or have ended already.</summary>
public sealed record UsageReport(string Namespace, NamespaceUse Use, IReadOnlyList<WorkflowId> Counted) : PeerMessage
{
    internal static WireForm<UsageReport> Form => new(
        3,
        static (ref to, report) =>
        {
            to.Write(report.Namespace);
            report.Use.Write(ref to);
            to.WriteList(report.Counted, Packed.WriteId);
        },
        static (ref from) => new(from.ReadText(), NamespaceUse.Read(ref from), from.ReadList(Packed.ReadId)));
}
