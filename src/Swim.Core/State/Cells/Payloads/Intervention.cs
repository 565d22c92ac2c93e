using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that records a manual action on a workflow, such as a retry or a pause, for the workflow's history. It says who
/// acted, why, and on how many tasks.
/// </summary>
internal sealed record Intervention(HistoryKind Kind, string By, string Reason, int Tasks)
{
    /// <summary>
    /// The new due time if the top-level workflow was rescheduled. Otherwise, or if a node before 0.7.0 did that, it is 0.
    /// </summary>
    public long DueMs { get; init; }

    /// <summary>For a retry that added a missing grant, the run of a workflow method and the tool that this run may now use.</summary>
    public (WorkflowId Run, string Tool)? Grant { get; init; }

    /// <summary>Returns the cell's subkey. It is derived from the request's ID, so a repeated request writes the same cell.</summary>
    public static Subkey KeyOf(OperateCommand command) => new(StableHash.Of(command.RequestId), command switch
    // The second number only distinguishes the kinds of commands.
    {
        PauseCommand pause => pause.IsPaused ? 1UL : 2,
        RollbackCommand => 3,
        WaiveCommand => 4,
        RescheduleCommand => 5,
        ForceCancelCommand => 6,
        _ => 0,
    });

    public static Intervention Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields >= 4);
        var intervention = new Intervention((HistoryKind)reader.ReadByte(), reader.ReadText(), reader.ReadText(), reader.ReadIndex());
        if (fields > 4) intervention = intervention with { DueMs = reader.ReadCount() };
        return fields > 6 ? intervention with { Grant = (reader.ReadId(), reader.ReadText()) } : intervention;
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Grant is not null ? 7 : DueMs != 0 ? 5 : 4);
        writer.Write((byte)Kind);
        writer.Write(By);
        writer.Write(Reason);
        writer.Write(Tasks);
        if (DueMs != 0 || Grant is not null) writer.Write(DueMs);
        if (Grant is not { } grant) return;
        writer.WriteId(grant.Run);
        writer.Write(grant.Tool);
    });
}

/// <summary>
/// Serializes the payload of a cell whose key holds all information that affects execution. The payload is only a short text for the
/// workflow's history.
/// </summary>
internal static class NotePayload
{
    public static byte[] Encode(string text) => CellPayloads.Write((ref writer) => writer.WriteTexts([text]));

    public static string Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 1);
        return reader.ReadText();
    }
}
