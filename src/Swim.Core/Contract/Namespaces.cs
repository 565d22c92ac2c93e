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

    internal static NamespaceLimits Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(5);
        return new NamespaceLimits(
            reader.ReadText(1_024), reader.ReadCount(), reader.ReadCount(), reader.ReadCount(), reader.ReadCount());
    }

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
public sealed record NamespacesCommand(NamespaceLimits? Set) : Command;

/// <summary>Ascending by name.</summary>
public sealed record NamespacesShown(IReadOnlyList<NamespaceLimits> All) : Reply;

/// <summary>Count a new workflow of so many tasks against its namespace's limits. With a zero ID, only tell what is in use.</summary>
public sealed record AdmitCommand(string Namespace, WorkflowId Id = default, int Tasks = 0) : Command;

/// <summary>What a namespace has: workflows that have not ended, and tasks that have not started.</summary>
public sealed record NamespaceUse(long Workflows, long Queued) : Reply
{
    internal static NamespaceUse Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new NamespaceUse(reader.ReadCount(), reader.ReadCount());
    }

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
    internal static UsageReport Read(ref MessagePackReader reader) =>
        new(reader.ReadText(), NamespaceUse.Read(ref reader), reader.ReadList(Packed.ReadId));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.Write(Namespace);
        Use.Write(ref writer);
        writer.WriteList(Counted, Packed.WriteId);
    }
}
