using System.Buffers;
using System.Text;
using System.Text.Unicode;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// The payload of a definition cell, which holds a workflow's submission: its namespace, idempotency key, durability level, canonical
/// definition and input.
/// </summary>
internal sealed record DefinitionValue(string Namespace, string Key, AckLevel Ack, Blob Definition, Blob Input)
{
    /// <summary>
    /// The nodes that vote on the claims of a workflow with <c>majority</c> consistency. They are the home owners at the time of
    /// submission, sorted by ID, and never change. The list is empty for any other workflow.
    /// </summary>
    public IReadOnlyList<NodeId> Voters { get; init; } = [];

    /// <summary>The submission's job options. They are null for most workflows, and for every child.</summary>
    internal SubmissionOptions? Options { get; init; }

    /// <summary>The maximum number of <see cref="Voters"/>.</summary>
    public const int VotersMax = 1_024;

    /// <summary>The placement hash of a key that several workflows can use, or null. A successor shares the key of its first run.</summary>
    internal ulong? ReusableKeyPlace => Options?.IsReusable == true ? WorkflowId.PlaceOf(Namespace, Key) : Options?.FirstRun?.Place;

    /// <summary>
    /// Returns false for a name that is far longer than any valid one. Such a name might not fit in the cells of a child or a scheduled
    /// run.
    /// </summary>
    internal static bool IsPossibleName(string name) => name.Length <= 1_024;
}

/// <summary>The stored phases of a workflow, in ascending order of precedence.</summary>
internal enum WorkflowPhase : byte
{
    /// <summary>Tasks are claimed as they become ready.</summary>
    Active = 0,

    /// <summary>No new attempts are assigned, and unfinished tasks finish as CANCELLED.</summary>
    Cancelling = 1,

    /// <summary>
    /// A compensation has been claimed, or a user has requested a rollback. This phase outranks the phases of every generation.
    /// </summary>
    RollingBack = 2,
}

/// <summary>
/// The payload of an attempt-end cell, which records why an attempt finished without a result. <c>Lost</c> is true if the attempt vanished,
/// for example with its node, instead of reporting a failure.
/// </summary>
internal sealed record AttemptEndValue(bool Lost, TaskFailure Failure)
{
    /// <summary>The code with which a node reports that it has lost an attempt's worker.</summary>
    internal const string WorkerLost = "WORKER_LOST";

    /// <summary>Returns true if this code means that the attempt timed out or was lost, so that its handler never answered.</summary>
    public static bool IsCutOff(string code) => code is ToolFailureCode.Timeout or "LOST" or WorkerLost;

    /// <summary>The ID of the worker that was lost, or an empty string if none was.</summary>
    public string Worker { get; init; } = "";

    /// <summary>The milliseconds from a lost attempt's claim until its loss was detected, or null if that wasn't recorded.</summary>
    internal long? RunMs { get; init; }

    /// <summary>True if the handler has only postponed its work. Such an attempt is neither lost nor failed.</summary>
    internal bool IsSnooze { get; init; }

    /// <summary>True if the attempt counts toward the retry limit.</summary>
    internal bool IsFailure => !Lost && !IsSnooze;

    /// <summary>Set if the attempt was the task's last, and the FAILED status had to wait for a quorum check.</summary>
    internal HeldAttemptDetail? Held { get; init; }
}

/// <summary>What the FAILED status needs to know about a last attempt, apart from its failure.</summary>
internal sealed record HeldAttemptDetail(ulong Token, long StartedUnixMs);

/// <summary>The payload of a tombstone, which records when the deleted workflow was submitted and how it finished.</summary>
internal sealed record TombstoneValue(HlcTimestamp Created, WorkflowState Outcome)
{
    /// <summary>The cancellation of a job key, if the tombstone stores one instead of a deleted workflow.</summary>
    internal CancellationRecord? Cancellation { get; init; }

    /// <summary>Where the work goes on, if the deleted workflow was a run that had continued in a followed chain.</summary>
    internal ChainPointer? Chain { get; init; }

    /// <summary>True if the deleted workflow had already released its key, so that the tombstone doesn't reserve it.</summary>
    internal bool HasReleasedKey { get; init; }
}

/// <summary>Encodes, decodes and validates the canonical MessagePack payloads of cells.</summary>
/// <remarks>
/// A reader takes the array fields that it knows and ignores any that follow, because a later version may have added them. The first
/// release rejects extra fields, so the payloads that it reads must not grow while one of its nodes is a member. See
/// docs/internals/network-and-upgrades.md.
/// </remarks>
internal static class CellPayloads
{
    private const int BufferBytes = 1_024;
    private const int ReusedBufferBytesMax = 64 * 1_024;
    private const int FieldsWithOptions = 7;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _reusableBuffer;

    [ThreadStatic]
    private static string? _lastNamespace;

    /// <summary>Encodes a definition.</summary>
    public static byte[] Encode(DefinitionValue value) => Write(value, static (ref writer, value) =>
    {
        writer.WriteArrayHeader(value.Options is not null ? FieldsWithOptions : value.Voters.Count == 0 ? 5 : 6);
        writer.Write(value.Namespace);
        writer.Write(value.Key);
        writer.Write((byte)value.Ack);
        value.Definition.Write(ref writer);
        value.Input.Write(ref writer);
        if (value.Voters.Count == 0 && value.Options is null) return;
        writer.WriteArrayHeader(value.Voters.Count);
        foreach (var voter in value.Voters) writer.Write(voter.Value);
        if (value.Options is { } options) SubmissionOptions.Write(ref writer, options);
    });

    /// <summary>Returns true if a definition cell has <see cref="DefinitionValue.Options"/>, without decoding the cell.</summary>
    internal static bool HasOptions(Cell definition) =>
        new MessagePackReader(definition.Payload) is { End: false, NextMessagePackType: MessagePackType.Array } reader
        && reader.ReadArrayHeader() >= FieldsWithOptions;

    /// <summary>Encodes a plan.</summary>
    public static byte[] Encode(Blob plan) => Write(plan, static (ref writer, plan) => plan.Write(ref writer));

    /// <summary>The payload of a cell whose key holds all of its information.</summary>
    internal static byte[] Empty => Write(static (ref writer) => writer.WriteArrayHeader(0));

    /// <summary>Decodes a validated cell.</summary>
    internal static T Read<T>(Cell cell, Packed.Reading<T> read)
    {
        var reader = new MessagePackReader(cell.Payload);
        return read(ref reader);
    }

    /// <summary>Decodes a validated plan cell.</summary>
    public static Blob Plan(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return Blob.ReadWithoutCopy(ref reader);
    }

    /// <summary>Encodes a workflow's phase.</summary>
    public static byte[] Encode(WorkflowPhase phase) => Write((ref MessagePackWriter writer) => writer.Write((byte)phase));

    /// <summary>Encodes a task's status.</summary>
    public static byte[] Encode(TaskStatus status) => Write(status, TaskStatusCodec.Write);

    /// <summary>Encodes the end of an attempt.</summary>
    public static byte[] Encode(AttemptEndValue value) => Write((ref MessagePackWriter writer) =>
    {
        // The worker's field is written only if necessary, because a node of the first release would drop a cell with a fifth field. Such a
        // node can be an owner after a partition.
        var needsSnooze = value.IsSnooze || value.Held is not null;
        var needsWorker = needsSnooze || value.RunMs is not null
            || (value.Worker.Length > 0 && value.Worker != LegacyMessageParser.ParseLostWorker(value.Failure));
        writer.WriteArrayHeader(value.Held is not null ? 9 : value.IsSnooze ? 7 : value.RunMs is not null ? 6 : needsWorker ? 5 : 4);
        writer.Write(value.Lost);
        writer.Write(value.Failure.Code);
        writer.Write(value.Failure.Message);
        writer.Write(value.Failure.Retryable);
        if (needsWorker) writer.Write(value.Worker);
        if (value.RunMs is { } runMs) writer.Write(runMs);
        else if (needsSnooze) writer.WriteNil();
        if (needsSnooze) writer.Write(value.IsSnooze);
        if (value.Held is not { } held) return;
        writer.Write(held.Token);
        writer.Write(held.StartedUnixMs);
    });

    /// <summary>Encodes a tombstone. It takes at most 11 bytes, unless it stores the cancellation of a job key or a chain.</summary>
    public static byte[] Encode(TombstoneValue value) => Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(value.HasReleasedKey ? 6 : value.Chain is not null ? 5 : value.Cancellation is null ? 2 : 4);
        writer.Write(value.Created.Value);
        writer.Write((byte)value.Outcome);
        if (value.Chain is not null || value.HasReleasedKey)
        {
            // The two fields of a cancellation stay empty.
            writer.WriteNil();
            writer.WriteNil();
            if (value.Chain is { } chain) ChainPointer.Write(ref writer, chain);
            else writer.WriteNil();
            if (value.HasReleasedKey) writer.Write(true);
        }
        else if (value.Cancellation is { } cancellation)
        {
            cancellation.Call.Write(ref writer);
            writer.Write(cancellation.Namespace);
        }
    });

    /// <summary>Decodes a validated tombstone.</summary>
    public static TombstoneValue Tombstone(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadTombstone(cell, ref reader);
    }

    /// <summary>Decodes a validated definition cell.</summary>
    public static DefinitionValue Definition(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDefinition(ref reader);
    }

    /// <summary>Decodes a validated phase cell.</summary>
    public static WorkflowPhase Phase(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return (WorkflowPhase)reader.ReadByte();
    }

    /// <summary>Decodes a validated attempt-end cell.</summary>
    public static AttemptEndValue AttemptEnd(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadAttemptEnd(ref reader);
    }

    /// <summary>Returns the subkey of an attempt-end cell.</summary>
    public static Subkey AttemptEndKey(int task, int generation, int attempt, NodeId executor) =>
        new((ulong)task, (ulong)generation << 32 | (uint)attempt, executor.Value);

    /// <summary>Returns the subkey of a result cell.</summary>
    public static Subkey ResultKey(int task, Dot dot) => new((ulong)task, dot.Writer, dot.Seq);

    /// <summary>
    /// Truncates <paramref name="text"/> to at most <paramref name="bytes"/> bytes of UTF-8, including an ellipsis, without splitting a
    /// character.
    /// </summary>
    public static string Clip(string text, int bytes)
    {
        if (Encoding.UTF8.GetByteCount(text) <= bytes) return text;
        Utf8.FromUtf16(text, new byte[bytes - 3], out var end, out _);
        return string.Concat(text.AsSpan(0, end), "…");
    }

    /// <summary>
    /// Validates a cell by decoding its payload. A malformed payload either returns false or throws one of the exceptions that
    /// <c>Malformed</c> lists.
    /// </summary>
    internal static bool IsWellFormed(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        switch (cell.Key.Kind)
        {
            // A second definition with an old timestamp would look like an earlier use of the key, and make the owners diverge.
            case CellKind.Definition when cell.Key.Subkey != default: return false;
            case CellKind.Definition: ReadDefinition(ref reader); break;
            case CellKind.Phase: if (reader.ReadByte() > (byte)WorkflowPhase.RollingBack) return false; break;
            case CellKind.Status: TaskStatusCodec.Read(ref reader, cell.Timestamp, cell.Node); break;
            case CellKind.AttemptEnd: ReadAttemptEnd(ref reader); break;
            case CellKind.Tombstone: if (!ReadTombstone(cell, ref reader).Outcome.IsTerminal()) return false; break;
            case CellKind.Result: if (!IsValidResult(cell, ref reader)) return false; break;
            case CellKind.Inputs: RunPayloads.ReadInputs(ref reader); break;
            case CellKind.Duplicate: RunPayloads.ReadDuplicate(ref reader); break;
            case CellKind.OutputTail: OutputTail.Read(ref reader); break;
            case CellKind.Displaced: RunPayloads.ReadDisplaced(ref reader); break;
            case CellKind.Chunk: return Blob.IsValidChunk(cell);
            case CellKind.MemberRemoved: SystemCells.ReadRemoval(cell.Key, ref reader); break;
            case CellKind.Submitter or CellKind.Canceller: Principal.Read(ref reader); break;
            case CellKind.LevelRaised: SystemCells.ReadLevel(cell.Key, ref reader); break;
            case CellKind.Plan: Blob.ReadWithoutCopy(ref reader); break;
            case CellKind.Lineage: Lineage.Read(ref reader); break;
            case CellKind.Effect: EffectFact.Read(ref reader); break;
            case CellKind.SagaVerdict: SagaVerdictCodec.Read(ref reader); break;
            case CellKind.Event: EventValue.Read(ref reader); break;
            case CellKind.PhaseEntered: PhaseEntry.Read(cell, ref reader); break;
            case CellKind.Reopened or CellKind.AttemptPassed: NotePayload.Read(ref reader); break;
            case CellKind.Paused or CellKind.ClusterPaused: reader.ReadBoolean(); break;
            case CellKind.Intervention: Intervention.Read(ref reader); break;
            case CellKind.Schedule: StoredSchedule.Read(ref reader); break;
            case CellKind.ScheduleProgress: ScheduleProgress.Read(ref reader); break;
            case CellKind.Backfill: TickRange.Read(ref reader); break;
            case CellKind.RunZone: RunZone.Read(ref reader); break;
            case CellKind.LastRun: LastRun.Read(ref reader); break;
            case CellKind.TriggeredRun: reader.ReadId(); break;
            case CellKind.NamespaceLimits: NamespaceLimits.Read(ref reader); break;
            case CellKind.PoolPaused: return PoolPauseTable.KeyOf(PoolPause.Form.Read(ref reader)) == cell.Key;
            case CellKind.HandlerMarks: return DeclaredMarkTable.KeyOf(MarkDeclaration.Form.Read(ref reader)) == cell.Key;
            case CellKind.Votes: VoterTotals.Read(ref reader); break;
            case CellKind.SkippedCall: CallId.Read(ref reader); break;
            case CellKind.UnconfirmedCall when cell.Key.Subkey == default: SubmissionOptions.Read(ref reader); break;
            case CellKind.UnconfirmedCall: reader.ReadId(); break;
            case CellKind.AwaitedParent: AwaitedParent.Read(ref reader); break;
            case CellKind.Term: return cell.Key.Subkey is { A: <= Term.RoundMax, C: 0 };
            case CellKind.JournalEntry: JournalEntry.Read(cell.Key.Subkey, ref reader); break;
            case CellKind.CommitMarker: CommittedEntry.Read(ref reader); break;
            case CellKind.Successor: SuccessorLink.Read(ref reader); break;
            case CellKind.Delivery: DeliveryRecord.Read(ref reader); break;
            case CellKind.RecentEventIds: EventIdPage.Read(ref reader); break;
            case CellKind.Idle: IdleMark.Read(ref reader); break;
            case CellKind.Stolen: StolenAttemptCell.Read(ref reader); break;
            case CellKind.Trace: return cell.Payload.Length <= SubmitCommand.TraceBytesMax;
            case CellKind.TaskCheckpoint: TaskCheckpoint.Read(ref reader); break;
            case CellKind.LogPage: LogPage.Read(ref reader); break;
            case CellKind.DroppedAttempts when !DroppedAttempts.IsValidKey(cell.Key.Subkey): return false;
            case CellKind.DroppedAttempts: DroppedAttempts.Read(ref reader); break;
            default: return true; // An unknown kind is stored and forwarded unchanged.
        }

        return reader.End || HasLaterFields(cell);
    }

    // Returns true if the payload is one well-formed array, so the unread bytes are fields from a later version. The cell keeps those
    // fields.
    private static bool HasLaterFields(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        var isList = reader.NextMessagePackType == MessagePackType.Array;
        Malformed.Skip(ref reader);
        return isList && reader.End;
    }

    // A status refers to its result by dot, so the result's subkey must contain the cell's own dot, unless it was reissued.
    private static bool IsValidResult(Cell cell, ref MessagePackReader reader)
    {
        RunPayloads.ReadResult(ref reader);
        return cell.Key.Subkey.A < WorkflowLimits.TasksMax && (cell.ResultTag == cell.Dot || cell.IsReissued);
    }

    private static DefinitionValue ReadDefinition(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Expect(fields >= 5);
        var @namespace = ReadNamespace(ref reader);
        var key = reader.ReadString() ?? "";
        var ack = (AckLevel)reader.ReadByte();
        return new DefinitionValue(@namespace, key, ack, Blob.ReadWithoutCopy(ref reader), Blob.ReadWithoutCopy(ref reader))
        {
            Voters = fields > 5 ? ReadVoters(ref reader) : [],
            Options = fields >= FieldsWithOptions && reader.NextMessagePackType == MessagePackType.Array
                ? SubmissionOptions.Read(ref reader)
                : null,
        };
    }

    // Summaries and counts keep a reference to the name, so the workflows of a namespace should share one string.
    private static string ReadNamespace(ref MessagePackReader reader)
    {
        var name = reader.ReadString() ?? "";
        return name == _lastNamespace ? _lastNamespace : _lastNamespace = name;
    }

    private static NodeId[] ReadVoters(ref MessagePackReader reader)
    {
        var voters =
            new NodeId[reader.ReadArrayHeader() is var count and >= 0 and <= DefinitionValue.VotersMax
                ? count
                : throw new MessagePackSerializationException("The list of voters has a wrong length.")];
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
        if (fields >= 4 && CancellationRecord.IsStoredIn(cell))
            return value with { Cancellation = new CancellationRecord(CallId.Read(ref reader), reader.ReadText()) };
        if (fields < 5 || !reader.TryReadNil() || !reader.TryReadNil()) return value;
        if (reader.NextMessagePackType == MessagePackType.Array) value = value with { Chain = ChainPointer.Read(ref reader) };
        else if (!reader.TryReadNil()) return value;
        return fields >= 6 && reader.NextMessagePackType == MessagePackType.Boolean
            ? value with { HasReleasedKey = reader.ReadBoolean() }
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
            Worker = fields > 4 ? reader.ReadText() : LegacyMessageParser.ParseLostWorker(failure),
            RunMs = fields > 5 && reader.NextMessagePackType == MessagePackType.Integer ? reader.ReadCount(1L << 48) : null,
            IsSnooze = fields > 6 && reader.TryReadNil() && reader.NextMessagePackType == MessagePackType.Boolean && reader.ReadBoolean(),
            Held = fields > 8 && !isLost ? TryReadHeld(ref reader) : null,
        };
    }

    // Earlier releases stored cells with any further fields, so other types aren't malformed.
    private static HeldAttemptDetail? TryReadHeld(ref MessagePackReader reader)
    {
        if (reader.NextMessagePackType != MessagePackType.Integer) return null;
        var token = reader.ReadUInt64();
        return reader.NextMessagePackType == MessagePackType.Integer ? new HeldAttemptDetail(token, reader.ReadInt64()) : null;
    }

    internal static void Expect(bool condition)
    {
        if (!condition) throw new MessagePackSerializationException("The payload of a cell is malformed.");
    }

    internal delegate void WriteBody(ref MessagePackWriter writer);

    internal delegate void WriteValue<in T>(ref MessagePackWriter writer, T value);

    internal static byte[] Write(WriteBody body) => Write(body, static (ref writer, write) => write(ref writer));

    /// <summary>Encodes a value without allocating a closure, for the payloads that every job writes.</summary>
    internal static byte[] Write<T>(T value, WriteValue<T> body)
    {
        // The reusable buffer is taken out while it is in use, because the callback may encode another payload.
        var buffer = _reusableBuffer ?? new ArrayBufferWriter<byte>(BufferBytes);
        _reusableBuffer = null;
        var writer = new MessagePackWriter(buffer);
        body(ref writer, value);
        writer.Flush();
        var payload = buffer.WrittenSpan.ToArray();
        buffer.ResetWrittenCount();
        if (buffer.Capacity <= ReusedBufferBytesMax) _reusableBuffer = buffer;
        return payload;
    }
}
