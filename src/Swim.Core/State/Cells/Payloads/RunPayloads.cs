using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The value of a result cell: what an attempt gave, and which attempt it was, so that one that lost can be shown.</summary>
/// <param name="Generation">The generation of the task.</param>
/// <param name="Attempt">From 1 within it.</param>
/// <param name="Executor">Who ran it.</param>
/// <param name="Token">The stamp of its claim.</param>
/// <param name="Output">Canonical JSON.</param>
public sealed record ResultValue(int Generation, int Attempt, NodeId Executor, ulong Token, Blob Output)
{
    /// <summary>Most results of one task that are kept; the first ones in the order in which they would win stay.</summary>
    public const int PerTaskMax = 16;

    /// <summary>64 bits of the output: equal results have equal hashes.</summary>
    public ulong Hash => Output.Fingerprint;

    /// <summary>True where the output only names the child that holds the values, which are too large.</summary>
    internal bool NamesChild { get; init; }
}

/// <summary>One result that an attempt was given.</summary>
/// <param name="Task">Index of the task that gave it.</param>
/// <param name="Dot">The write of the result. Zero where the task ended without one; the hash is then its state.</param>
/// <param name="Hash">Its <see cref="ResultValue.Hash"/>.</param>
public readonly record struct TaskInput(int Task, Dot Dot, ulong Hash);

/// <summary>The value of an inputs cell: the winning results at the moment of a claim.</summary>
/// <param name="Executor">Who was to run the attempt; none where its arguments could not be made.</param>
/// <param name="Inputs">Ascending by task.</param>
public sealed record InputsValue(NodeId Executor, IReadOnlyList<TaskInput> Inputs);

/// <summary>The value of a duplicate cell: a success that came when the task had one.</summary>
/// <param name="Token">The stamp of its claim.</param>
/// <param name="Hash">The <see cref="ResultValue.Hash"/> of what it gave.</param>
public sealed record DuplicateValue(ulong Token, ulong Hash);

/// <summary>The value of a displaced cell: an end that stood, and somebody may have been shown.</summary>
/// <param name="Timestamp">When it was written.</param>
/// <param name="CommittedBy">By which owner.</param>
/// <param name="ErrorCode">Why the task had not succeeded.</param>
public sealed record DisplacedValue(HlcTimestamp Timestamp, NodeId CommittedBy, string ErrorCode);

/// <summary>Canonical bytes of what is known about runs of tasks.</summary>
public static class RunPayloads
{
    // In the place of the attempt, it says that a result names a child.
    private const int NoAttempt = 0;

    /// <summary><c>[generation, attempt, executor, token, output]</c>.</summary>
    public static byte[] Encode(ResultValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(5);
        writer.Write(value.Generation);
        writer.Write(value.NamesChild ? NoAttempt : value.Attempt);
        writer.Write(value.Executor.Value);
        writer.Write(value.Token);
        value.Output.Write(ref writer);
    });

    /// <summary><c>[executor, task, writer, seq, hash, task, ...]</c>.</summary>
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

    /// <summary><c>[token, hash]</c>.</summary>
    public static byte[] Encode(DuplicateValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.Write(value.Token);
        writer.Write(value.Hash);
    });

    /// <summary><c>[stamp, node, code]</c>.</summary>
    public static byte[] Encode(DisplacedValue value) => CellPayloads.Write((ref MessagePackWriter writer) =>
    {
        writer.WriteArrayHeader(3);
        writer.Write(value.Timestamp.Value);
        writer.Write(value.CommittedBy.Value);
        writer.Write(value.ErrorCode);
    });

    /// <summary>Reads a result cell that was checked.</summary>
    public static ResultValue Result(Cell cell) => cell.Decoded(static one => CellPayloads.Read(one, ReadResult));

    /// <summary>Reads an inputs cell that was checked.</summary>
    public static InputsValue Inputs(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadInputs(ref reader);
    }

    /// <summary>Reads a duplicate cell that was checked.</summary>
    public static DuplicateValue Duplicate(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDuplicate(ref reader);
    }

    /// <summary>Reads a displaced cell that was checked.</summary>
    public static DisplacedValue Displaced(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return ReadDisplaced(ref reader);
    }

    /// <summary>The subkey of what an attempt was given.</summary>
    public static Subkey InputsKey(int task, int generation, int attempt, ulong token, NodeId executor) =>
        new((ulong)task, (ulong)generation << 32 | (uint)attempt, StableHash.Of(token, executor.Value));

    internal static ResultValue ReadResult(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 5);
        var (generation, attempt) = (reader.ReadInt32(), reader.ReadInt32());
        CellPayloads.Expect(generation >= 0 && attempt >= 0);
        return new ResultValue(generation, attempt, new NodeId(reader.ReadUInt64()), reader.ReadUInt64(), Blob.ReadShared(ref reader))
        {
            NamesChild = attempt == NoAttempt,
        };
    }

    internal static InputsValue ReadInputs(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        CellPayloads.Expect(fields % 4 == 1);
        var executor = new NodeId(reader.ReadUInt64());
        var inputs = new List<TaskInput>();
        for (var last = -1; fields > 1; fields -= 4)
        {
            var input = new TaskInput(reader.ReadInt32(), new Dot(reader.ReadUInt64(), reader.ReadUInt64()), reader.ReadUInt64());
            CellPayloads.Expect(input.Task > last);
            last = input.Task;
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
