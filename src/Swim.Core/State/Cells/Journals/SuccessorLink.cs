using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Links a workflow method's run to a later run of its chain, which is the series of runs that have each continued as the next. The link is
/// written only after a quorum has stored the later run and the signals that it inherits.
/// </summary>
/// <param name="Id">The ID of the later run.</param>
/// <param name="Number">The later run's position in the chain, in which the first run has number 1. The higher number wins a merge.</param>
/// <param name="SignalsHash">Identifies the signals that the run has inherited. Only the link to the next run needs it.</param>
internal sealed record SuccessorLink(WorkflowId Id, long Number, ulong SignalsHash = 0)
{
    private const int Fields = 3;
    private const int FieldsIfFollowed = 5;

    /// <summary>The key of the link to the next run, which every run has once it has continued.</summary>
    public static Subkey Next => default;

    /// <summary>The key of the link to the newest run, which only the first run has.</summary>
    public static Subkey Newest => new(1);

    /// <summary>The key of the link back to the previous run, which only the successors in a followed chain have.</summary>
    public static Subkey Previous => new(2);

    /// <summary>True if the chain counts as one piece of work, so that whatever waits for a run must follow the link.</summary>
    public bool IsFollowed { get; init; }

    /// <summary>In the link to the previous run, that run's last status as JSON. It applies until this run publishes its own.</summary>
    public ReadOnlyMemory<byte> Status { get; init; }

    public static SuccessorLink Of(Cell cell) => CellPayloads.Read(cell, Read);

    public static SuccessorLink Read(ref MessagePackReader reader)
    {
        var lookahead = reader;
        return lookahead.ReadArrayHeader() < FieldsIfFollowed
            ? reader.ReadFields(Fields, ReadRequired)
            : reader.ReadFields(
                FieldsIfFollowed,
                static (ref from) => ReadRequired(ref from) with { IsFollowed = from.ReadBoolean(), Status = from.ReadBinary() });
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(IsFollowed ? FieldsIfFollowed : Fields);
        writer.WriteId(Id);
        writer.Write(Number);
        writer.Write(SignalsHash);
        if (!IsFollowed) return;
        writer.Write(IsFollowed);
        writer.Write(Status.Span);
    });

    private static SuccessorLink ReadRequired(ref MessagePackReader reader) =>
        new(reader.ReadId(), reader.ReadCount(), reader.ReadUInt64());
}
