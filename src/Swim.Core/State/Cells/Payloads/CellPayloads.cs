using System.Buffers;
using System.Text;
using System.Text.Unicode;
using MessagePack;
using Swim.Core.Cells.Journals;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Cells;

/// <summary>The value of a definition cell.</summary>
public sealed record DefinitionValue(string Namespace, string Key, AckLevel Ack, Blob Definition, Blob Input)
{
    /// <summary>
    /// Who votes on claims where the consistency is majority: the home owners at the submission, ascending, for the workflow's whole life.
    /// Empty where it is any.
    /// </summary>
    public IReadOnlyList<NodeId> Voters { get; init; } = [];

    /// <summary>Null for most workflows, and for every child.</summary>
    internal JobTerms? Terms { get; init; }

    /// <summary>Most of <see cref="Voters"/>.</summary>
    public const int VotersMax = 1_024;

    /// <summary>False for a name far longer than any that is accepted. The cells of a child or a scheduled run might not hold it.</summary>
    internal static bool IsPossibleName(string name) => name.Length <= 1_024;
}

/// <summary>The written phases of a workflow, ascending.</summary>
public enum WorkflowPhase : byte
{
    /// <summary>Tasks are claimed as they become ready.</summary>
    Active = 0,

    /// <summary>No new claims; open tasks end as CANCELLED.</summary>
    Cancelling = 1,

    /// <summary>An undo has been claimed, or somebody asked for a rollback. It outranks every generation.</summary>
    RollingBack = 2,
}

/// <summary>The value of an attempt-end cell: why an attempt ended without a result.</summary>
public sealed record AttemptEndValue(bool Lost, TaskFailure Failure)
{
    /// <summary>The ID of the worker that was lost; empty where none was.</summary>
    public string Worker { get; init; } = "";

    /// <summary>The milliseconds from the claim of a lost attempt until its loss was noticed; null where that was not recorded.</summary>
    internal long? RunMs { get; init; }

    /// <summary>True if the handler has only put its work off. Such an attempt is neither lost nor failed.</summary>
    internal bool IsSnooze { get; init; }
}

/// <summary>The value of a tombstone: when the workflow was submitted and how it had ended.</summary>
public sealed record TombstoneValue(HlcTimestamp Created, WorkflowState Outcome)
{
    /// <summary>Set if it stands for the cancel of a key, and not for a workflow.</summary>
    internal CancelMark? Mark { get; init; }
}

/// <summary>
/// Canonical bytes of each kind's value. Readers take what they know of a list and pass over what follows: a later program may have added
/// to it. The first release does not, so what it reads never grows while one of its nodes is a member (docs/internals/network-and-upgrades.md).
/// </summary>
public static class CellPayloads
{
    private const int SpareBytes = 1_024;
    private const int SpareBytesMax = 64 * 1_024;
    private const int FieldsWithTerms = 7;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _spare;

    [ThreadStatic]
    private static string? _lastNamespace;

    /// <summary>Bytes of a definition.</summary>
    public static byte[] Encode(DefinitionValue value) => Write(value, static (ref writer, value) =>
    {
        writer.WriteArrayHeader(value.Terms is not null ? FieldsWithTerms : value.Voters.Count == 0 ? 5 : 6);
        writer.Write(value.Namespace);
        writer.Write(value.Key);
        writer.Write((byte)value.Ack);
        value.Definition.Write(ref writer);
        value.Input.Write(ref writer);
        if (value.Voters.Count == 0 && value.Terms is null) return;
        writer.WriteArrayHeader(value.Voters.Count);
        foreach (var voter in value.Voters) writer.Write(voter.Value);
        if (value.Terms is { } terms) JobTerms.Write(ref writer, terms);
    });

    /// <summary>Tells without decoding it whether a definition cell has <see cref="DefinitionValue.Terms"/>.</summary>
    internal static bool HasTerms(Cell definition) =>
        new MessagePackReader(definition.Payload) is { End: false, NextMessagePackType: MessagePackType.Array } reader
        && reader.ReadArrayHeader() >= FieldsWithTerms;

    /// <summary>Bytes of a plan.</summary>
    public static byte[] Encode(Blob plan) => Write(plan, static (ref writer, plan) => plan.Write(ref writer));

    /// <summary>Bytes of a cell whose key says all.</summary>
    internal static byte[] Empty => Write(static (ref writer) => writer.WriteArrayHeader(0));

    /// <summary>Reads a cell that was checked.</summary>
    internal static T Read<T>(Cell cell, Packed.Reading<T> read)
    {
        var reader = new MessagePackReader(cell.Payload);
        return read(ref reader);
    }

    /// <summary>Reads a plan cell that was checked.</summary>
    public static Blob Plan(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return Blob.ReadShared(ref reader);
    }

    /// <summary>Bytes of a phase within a generation of the workflow.</summary>
    public static byte[] Encode(WorkflowPhase phase) => Write((ref MessagePackWriter writer) => writer.Write((byte)phase));

    /// <summary>Bytes of a status.</summary>
    public static byte[] Encode(TaskStatus status) => Write(status, TaskStatusCodec.Write);

    /// <summary>Bytes of an ended attempt.</summary>
    public static byte[] Encode(AttemptEndValue value) => Write((ref MessagePackWriter writer) =>
    {
        // A node of the first release would drop the cell for a fifth field. It can be an owner after a partition.
        var needsWorker = value.IsSnooze || value.RunMs is not null
            || (value.Worker.Length > 0 && value.Worker != OldTexts.WorkerIn(value.Failure));
        writer.WriteArrayHeader(value.IsSnooze ? 7 : value.RunMs is not null ? 6 : needsWorker ? 5 : 4);
        writer.Write(value.Lost);
        writer.Write(value.Failure.Code);
        writer.Write(value.Failure.Message);
        writer.Write(value.Failure.Retryable);
        if (needsWorker) writer.Write(value.Worker);
        if (value.RunMs is { } runMs) writer.Write(runMs);
        else if (value.IsSnooze) writer.WriteNil();
        if (value.IsSnooze) writer.Write(true);
    });

    /// <summary>Bytes of a tombstone: at most 11, unless it is a mark.</summary>
    public static byte[] Encode(TombstoneValue value) => Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(value.Mark is null ? 2 : 4);
        writer.Write(value.Created.Value);
        writer.Write((byte)value.Outcome);
        if (value.Mark is not { } mark) return;
        mark.Call.Write(ref writer);
        writer.Write(mark.Namespace);
    });

    /// <summary>Reads a tombstone that was checked.</summary>
    public static TombstoneValue Tombstone(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadTombstone(cell, ref reader);
    }

    /// <summary>Reads a definition cell that was checked.</summary>
    public static DefinitionValue Definition(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDefinition(ref reader);
    }

    /// <summary>Reads a phase cell that was checked.</summary>
    public static WorkflowPhase Phase(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return (WorkflowPhase)reader.ReadByte();
    }

    /// <summary>Reads an attempt-end cell that was checked.</summary>
    public static AttemptEndValue AttemptEnd(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadAttemptEnd(ref reader);
    }

    /// <summary>The subkey of an ended attempt.</summary>
    public static Subkey AttemptEndKey(int task, int generation, int attempt, NodeId executor) =>
        new((ulong)task, (ulong)generation << 32 | (uint)attempt, executor.Value);

    /// <summary>The subkey of a result.</summary>
    public static Subkey ResultKey(int task, Dot dot) => new((ulong)task, dot.Writer, dot.Seq);

    /// <summary>Cuts <paramref name="text"/> to at most <paramref name="bytes"/> bytes of UTF-8 without splitting a character.</summary>
    public static string Clip(string text, int bytes)
    {
        if (Encoding.UTF8.GetByteCount(text) <= bytes) return text;
        Utf8.FromUtf16(text, new byte[bytes - 3], out var end, out _);
        return string.Concat(text.AsSpan(0, end), "…");
    }

    internal static bool IsWellFormed(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        switch (cell.Key.Kind)
        {
            // A second definition with an old stamp would pass for an earlier use of the key, and part the owners.
            case CellKind.Definition when cell.Key.Subkey != default: return false;
            case CellKind.Definition: ReadDefinition(ref reader); break;
            case CellKind.Phase: if (reader.ReadByte() > (byte)WorkflowPhase.RollingBack) return false; break;
            case CellKind.Status: TaskStatusCodec.Read(ref reader, cell.Timestamp, cell.Node); break;
            case CellKind.AttemptEnd: ReadAttemptEnd(ref reader); break;
            case CellKind.Tombstone: if (!ReadTombstone(cell, ref reader).Outcome.IsTerminal()) return false; break;
            case CellKind.Result: if (!IsResult(cell, ref reader)) return false; break;
            case CellKind.Inputs: RunPayloads.ReadInputs(ref reader); break;
            case CellKind.Duplicate: RunPayloads.ReadDuplicate(ref reader); break;
            case CellKind.OutputTail: OutputTail.Read(ref reader); break;
            case CellKind.Displaced: RunPayloads.ReadDisplaced(ref reader); break;
            case CellKind.Chunk: return Blob.IsChunk(cell);
            case CellKind.MemberRemoved: SystemCells.ReadRemoval(cell.Key, ref reader); break;
            case CellKind.Submitter or CellKind.Canceller: Principal.Read(ref reader); break;
            case CellKind.LevelRaised: SystemCells.ReadLevel(cell.Key, ref reader); break;
            case CellKind.Plan: Blob.ReadShared(ref reader); break;
            case CellKind.Lineage: Lineage.Read(ref reader); break;
            case CellKind.Effect: EffectFact.Read(ref reader); break;
            case CellKind.SagaVerdict: SagaVerdicts.Read(ref reader); break;
            case CellKind.Event: EventValue.Read(ref reader); break;
            case CellKind.PhaseEntered: PhaseEntry.Read(cell, ref reader); break;
            case CellKind.Reopened or CellKind.AttemptPassed: Note.Read(ref reader); break;
            case CellKind.Paused or CellKind.ClusterPaused: reader.ReadBoolean(); break;
            case CellKind.Intervention: Intervention.Read(ref reader); break;
            case CellKind.Schedule: StoredSchedule.Read(ref reader); break;
            case CellKind.ScheduleProgress: ScheduleProgress.Read(ref reader); break;
            case CellKind.Backfill: TickRange.Read(ref reader); break;
            case CellKind.RunZone: RunZone.Read(ref reader); break;
            case CellKind.LastRun: LastRun.Read(ref reader); break;
            case CellKind.TriggeredRun: reader.ReadId(); break;
            case CellKind.NamespaceLimits: NamespaceLimits.Read(ref reader); break;
            case CellKind.PoolPaused: return PoolPauses.KeyOf(PoolPause.Form.Read(ref reader)) == cell.Key;
            case CellKind.Votes: VoterTotals.Read(ref reader); break;
            case CellKind.SkippedCall: CallId.Read(ref reader); break;
            case CellKind.AwaitedParent: AwaitedParent.Read(ref reader); break;
            case CellKind.Term: return cell.Key.Subkey is { A: <= Term.RoundMax, C: 0 };
            case CellKind.JournalEntry: JournalEntry.Read(cell.Key.Subkey, ref reader); break;
            case CellKind.FirmEntry: FirmEntry.Read(ref reader); break;
            case CellKind.Successor: SuccessorLink.Read(ref reader); break;
            case CellKind.Stolen: Steals.Read(ref reader); break;
            case CellKind.Trace: return cell.Payload.Length <= SubmitCommand.TraceBytesMax;
            case CellKind.TaskCheckpoint: TaskCheckpoint.Read(ref reader); break;
            case CellKind.LogPage: LogPage.Read(ref reader); break;
            default: return true; // an unknown kind is kept and forwarded as it is
        }

        return reader.End || HasLaterFields(cell);
    }

    // Whoever reads it takes the fields that it knows; the cell keeps them all.
    private static bool HasLaterFields(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        var isList = reader.NextMessagePackType == MessagePackType.Array;
        Malformed.Skip(ref reader);
        return isList && reader.End;
    }

    // A result is known by its write: the status that names it names the dot.
    private static bool IsResult(Cell cell, ref MessagePackReader reader)
    {
        RunPayloads.ReadResult(ref reader);
        return cell.Key.Subkey is var key && key.A < WorkflowLimits.TasksMax && new Dot(key.B, key.C) == cell.Dot;
    }

    private static DefinitionValue ReadDefinition(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Expect(fields >= 5);
        var @namespace = ReadNamespace(ref reader);
        var key = reader.ReadString() ?? "";
        var ack = (AckLevel)reader.ReadByte();
        return new DefinitionValue(@namespace, key, ack, Blob.ReadShared(ref reader), Blob.ReadShared(ref reader))
        {
            Voters = fields > 5 ? ReadVoters(ref reader) : [],
            Terms = fields >= FieldsWithTerms && reader.NextMessagePackType == MessagePackType.Array ? JobTerms.Read(ref reader) : null,
        };
    }

    // Summaries and counts keep the name, so the workflows of a namespace should share one string.
    private static string ReadNamespace(ref MessagePackReader reader)
    {
        var name = reader.ReadString() ?? "";
        return name == _lastNamespace ? _lastNamespace : _lastNamespace = name;
    }

    private static NodeId[] ReadVoters(ref MessagePackReader reader)
    {
        var voters = new NodeId[reader.ReadArrayHeader() is var count and >= 0 and <= DefinitionValue.VotersMax ? count : throw new MessagePackSerializationException("The list of voters has a wrong length.")];
        for (var i = 0; i < voters.Length; i++)
        {
            voters[i] = new NodeId(reader.ReadUInt64());
            Expect(i == 0 || voters[i] > voters[i - 1]);
        }

        return voters;
    }

    private static TombstoneValue ReadTombstone(Cell cell, ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Expect(fields >= 2);
        var value = new TombstoneValue(new HlcTimestamp(reader.ReadUInt64()), (WorkflowState)reader.ReadByte());
        return fields >= 4 && CancelMark.IsIn(cell)
            ? value with { Mark = new CancelMark(CallId.Read(ref reader), reader.ReadText()) }
            : value;
    }

    private static AttemptEndValue ReadAttemptEnd(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Expect(fields >= 4);
        var isLost = reader.ReadBoolean();
        var failure = new TaskFailure(reader.ReadString() ?? "", reader.ReadString() ?? "", reader.ReadBoolean());
        return new AttemptEndValue(isLost, failure)
        {
            Worker = fields > 4 ? reader.ReadText() : OldTexts.WorkerIn(failure),
            RunMs = fields > 5 && reader.NextMessagePackType == MessagePackType.Integer ? reader.ReadCount(1L << 48) : null,
            IsSnooze = fields > 6 && reader.TryReadNil() && reader.NextMessagePackType == MessagePackType.Boolean && reader.ReadBoolean(),
        };
    }

    internal static void Expect(bool condition)
    {
        if (!condition) throw new MessagePackSerializationException("The payload of a cell is malformed.");
    }

    internal delegate void WriteBody(ref MessagePackWriter writer);

    internal delegate void WriteValue<in T>(ref MessagePackWriter writer, T value);

    internal static byte[] Write(WriteBody body) => Write(body, static (ref writer, write) => write(ref writer));

    /// <summary>The same without a closure, for what every job writes.</summary>
    internal static byte[] Write<T>(T value, WriteValue<T> body)
    {
        // A body may write another payload meanwhile, and then that gets a buffer of its own.
        var buffer = _spare ?? new ArrayBufferWriter<byte>(SpareBytes);
        _spare = null;
        var writer = new MessagePackWriter(buffer);
        body(ref writer, value);
        writer.Flush();
        var payload = buffer.WrittenSpan.ToArray();
        buffer.ResetWrittenCount();
        if (buffer.Capacity <= SpareBytesMax) _spare = buffer;
        return payload;
    }
}
