using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The cluster-wide quotas of a namespace, which are checked when a workflow is submitted. A value of 0 means no limit.</summary>
/// <param name="Name">The namespace.</param>
/// <param name="Workflows">The maximum number of unfinished top-level workflows.</param>
/// <param name="Queued">The maximum number of tasks that haven't started.</param>
/// <param name="Rate">The maximum number of submissions in each period.</param>
/// <param name="PeriodMs">The length of the period for <c>Rate</c>, in milliseconds.</param>
internal sealed record NamespaceLimits(string Name, long Workflows = 0, long Queued = 0, long Rate = 0, long PeriodMs = 0)
{
    /// <summary>The maximum number of namespaces with limits. Every member stores all of them.</summary>
    public const int CountMax = 1_000;

    internal bool HasAnyLimit => Workflows > 0 || Queued > 0 || Rate > 0;

    /// <summary>
    /// Returns the bucket that is responsible for a namespace. The first available owner of that bucket tracks the namespace's usage.
    /// </summary>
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

/// <summary>
/// Lists the namespaces that have limits. If <paramref name="Set"/> isn't null, the command first stores those limits. The reply is
/// <c>NamespacesShown</c>.
/// </summary>
internal sealed record NamespacesCommand(NamespaceLimits? Set) : SystemCommand
{
    internal override bool IsRead => Set is null;

    internal static WireForm<NamespacesCommand> Form => CommandForm.Of<NamespacesCommand>(
        1,
        static (ref to, command) => to.WriteOptional(command.Set, static (ref inner, set) => set.Write(ref inner)),
        static (ref from, _, _) => new(from.ReadOptional(NamespaceLimits.Read)));
}

/// <summary>The reply to a <c>NamespacesCommand</c>: the limits of all namespaces, sorted by name.</summary>
internal sealed record NamespacesShown(IReadOnlyList<NamespaceLimits> All) : Reply
{
    internal static WireForm<NamespacesShown> Form => new(
        1,
        static (ref to, reply) => to.WriteList(reply.All, static (ref inner, limits) => limits.Write(ref inner)),
        static (ref from) => new(from.ReadList(NamespaceLimits.Read)));
}

/// <summary>
/// Counts a new workflow with the given number of tasks against the limits of its namespace. The workflow's owner sends this command before
/// it stores the workflow. With a zero ID, the command only reads the current usage.
/// </summary>
internal sealed record AdmitCommand(string Namespace, WorkflowId Id = default, int Tasks = 0) : BucketCommand
{
    /// <summary>
    /// True if only the rate limit can reject the workflow, because accepted work has started it. The owner then bounds the excess.
    /// </summary>
    internal bool MayExceedCapacity { get; init; }

    internal override bool IsRead => Id == default;

    internal override int Bucket => NamespaceLimits.BucketOf(Namespace);

    internal static WireForm<AdmitCommand> Form => CommandForm.Of<AdmitCommand>(
        1,
        static (ref to, admit) => to.Write(admit.Tasks),
        static (ref from, ns, id) => new(ns, id, from.ReadIndex()),
        static admit => (admit.Namespace, admit.Id))
        .Then(
            static admit => admit.MayExceedCapacity,
            static (ref to, admit) => to.Write(admit.MayExceedCapacity),
            static (ref from, admit) => admit with { MayExceedCapacity = from.ReadBoolean() });
}

/// <summary>The current usage of a namespace: its unfinished workflows, and its tasks that haven't started.</summary>
internal sealed record NamespaceUse(long Workflows, long Queued) : Reply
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

/// <summary>
/// The part of a namespace's usage that comes from one planner's workflows, which the planner sends to the nodes that track the total.
/// Those nodes also count each admitted workflow until a report includes it. <c>Counted</c> lists the workflows that are new in this report
/// or have already finished, so that they aren't counted twice.
/// </summary>
internal sealed record UsageReport(string Namespace, NamespaceUse Use, IReadOnlyList<WorkflowId> Counted) : PeerMessage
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
