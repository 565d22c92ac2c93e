using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a result cell. It holds an attempt's output and identifies the attempt, so that a result that lost a merge can still be
/// shown.
/// </summary>
/// <param name="Generation">The task's generation.</param>
/// <param name="Attempt">The attempt's number within the generation, starting at 1.</param>
/// <param name="Executor">The node that ran the attempt.</param>
/// <param name="Token">The attempt's fencing token, which is the timestamp of its claim.</param>
/// <param name="Output">The output, as JSON.</param>
internal sealed record ResultValue(int Generation, int Attempt, NodeId Executor, ulong Token, Blob Output)
{
    /// <summary>The maximum number of results that are kept for one task. The results that rank best in a merge stay.</summary>
    public const int PerTaskMax = 16;

    /// <summary>A 64-bit hash of the output. Equal results have equal hashes.</summary>
    public ulong Hash => Output.Fingerprint;

    /// <summary>True if the values were too large, so the output only refers to the child workflow that holds them.</summary>
    internal bool RefersToChild { get; init; }
}

/// <summary>Identifies one result of another task that an attempt received as input.</summary>
/// <param name="Task">The index of the task that produced the result.</param>
/// <param name="Dot">
/// The write that stored the result. It is zero if the task finished without a result, and the hash then holds the task's state.
/// </param>
/// <param name="Hash">The result's <see cref="ResultValue.Hash"/>.</param>
internal readonly record struct TaskInput(int Task, Dot Dot, ulong Hash);

/// <summary>
/// The payload of an inputs cell, which records the results of other tasks that an attempt received. A task can have several results after
/// a partition, so this record reveals later whether a merge has chosen a different one.
/// </summary>
/// <param name="Executor">The node that was to run the attempt, or none if the attempt's arguments couldn't be computed.</param>
/// <param name="Inputs">The inputs, sorted by task.</param>
internal sealed record InputsValue(NodeId Executor, IReadOnlyList<TaskInput> Inputs);

/// <summary>The payload of a duplicate cell, which records an attempt that succeeded when its task had already succeeded.</summary>
/// <param name="Token">The attempt's fencing token, which is the timestamp of its claim.</param>
/// <param name="Hash">The <see cref="ResultValue.Hash"/> of the attempt's output.</param>
internal sealed record DuplicateValue(ulong Token, ulong Hash);

/// <summary>
/// The payload of a displaced cell, which records an unsuccessful outcome that a merge has replaced. A client may have seen that outcome.
/// </summary>
/// <param name="Timestamp">When the outcome was written.</param>
/// <param name="CommittedBy">The owner that wrote it.</param>
/// <param name="ErrorCode">Why the task didn't succeed.</param>
internal sealed record DisplacedValue(HlcTimestamp Timestamp, NodeId CommittedBy, string ErrorCode);

/// <summary>
/// Encodes and decodes the canonical payloads of the cells that describe a task's attempts: results, inputs, duplicates and replaced
/// outcomes.
/// </summary>
internal static class RunPayloads
{
    // This attempt number marks a result that refers to a child workflow.
    private const int NoAttempt = 0;

    /// <summary>Encodes a result as <c>[generation, attempt, executor, token, output]</c>.</summary>
    public static byte[] Encode(ResultValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(5);
        writer.Write(value.Generation);
        writer.Write(value.RefersToChild ? NoAttempt : value.Attempt);
        writer.Write(value.Executor.Value);
        writer.Write(value.Token);
        value.Output.Write(ref writer);
    });

    /// <summary>Encodes an attempt's inputs as <c>[executor, task, writer, seq, hash, task, …]</c>.</summary>
    public static byte[] Encode(InputsValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(1 + (4 * value.Inputs.Count));
        writer.Write(value.Executor.Value);
        foreach (var input in value.Inputs)
        {
            writer.Write(input.Task);
            writer.Write(input.Dot.Writer);
            writer.Write(input.Dot.Seq);
            writer.Write(input.Hash);
        }
    });

    /// <summary>Encodes a duplicate success as <c>[token, hash]</c>.</summary>
    public static byte[] Encode(DuplicateValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.Write(value.Token);
        writer.Write(value.Hash);
    });

    /// <summary>Encodes a replaced outcome as <c>[timestamp, node, error code]</c>.</summary>
    public static byte[] Encode(DisplacedValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(3);
        writer.Write(value.Timestamp.Value);
        writer.Write(value.CommittedBy.Value);
        writer.Write(value.ErrorCode);
    });

    /// <summary>Decodes a validated result cell.</summary>
    public static ResultValue Result(Cell cell) => cell.GetDecoded(static resultCell => CellPayloads.Read(resultCell, ReadResult));

    /// <summary>Decodes a validated inputs cell.</summary>
    public static InputsValue Inputs(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadInputs(ref reader);
    }

    /// <summary>Decodes a validated duplicate cell.</summary>
    public static DuplicateValue Duplicate(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDuplicate(ref reader);
    }

    /// <summary>Decodes a validated displaced cell.</summary>
    public static DisplacedValue Displaced(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDisplaced(ref reader);
    }

    /// <summary>Returns the subkey of an attempt's inputs cell.</summary>
    public static Subkey InputsKey(int task, int generation, int attempt, ulong token, NodeId executor) =>
        new((ulong)task, (ulong)generation << 32 | (uint)attempt, StableHash.Of(token, executor.Value));

    internal static ResultValue ReadResult(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 5);
        var (generation, attempt) = (reader.ReadInt32(), reader.ReadInt32());
        CellPayloads.Expect(generation >= 0 && attempt >= 0);
        return new ResultValue(generation, attempt, new NodeId(reader.ReadUInt64()), reader.ReadUInt64(), Blob.ReadWithoutCopy(ref reader))
        {
            RefersToChild = attempt == NoAttempt,
        };
    }

    internal static InputsValue ReadInputs(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields % 4 == 1);
        var executor = new NodeId(reader.ReadUInt64());
        var inputs = new List<TaskInput>();
        for (var previousTask = -1; fields > 1; fields -= 4)
        {
            var input = new TaskInput(reader.ReadInt32(), new Dot(reader.ReadUInt64(), reader.ReadUInt64()), reader.ReadUInt64());
            CellPayloads.Expect(input.Task > previousTask);
            previousTask = input.Task;
            inputs.Add(input);
        }

        return new InputsValue(executor, inputs);
    }

    internal static DisplacedValue ReadDisplaced(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 3);
        return new DisplacedValue(new HlcTimestamp(reader.ReadUInt64()), new NodeId(reader.ReadUInt64()), reader.ReadString() ?? "");
    }

    internal static DuplicateValue ReadDuplicate(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 2);
        return new DuplicateValue(reader.ReadUInt64(), reader.ReadUInt64());
    }
}
