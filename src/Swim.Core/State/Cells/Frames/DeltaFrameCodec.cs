using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Serializes a <see cref="DeltaFrame"/> (a batch of cells) as MessagePack, for both the network and the log. Equal frames always produce
/// equal bytes.
/// </summary>
/// <remarks>
/// A frame is <c>[version, bucket, writer, seqFrom, seqTo, seqBase, hlcBase, workflows[], nodes[], writers[], cells[], context or nil]</c>.
/// A cell is <c>[workflow index, kind, subkey, writer index, seq - seqBase, hlc - hlcBase, node index, payload]</c>.
/// <para>To save space, each ID is stored once in one of the frame's three tables, and cells refer to it by index. That includes the
/// executor in a task status, which is removed from the payload and replaced by an index in a ninth field (see
/// <see cref="ExecutorField"/>).</para>
/// </remarks>
internal static class DeltaFrameCodec
{
    /// <summary>The format version that is written. The reader rejects higher versions.</summary>
    public const byte Version = 2;

    /// <summary>The maximum length of a push's range of writes. No node sends a longer range, so the reader rejects one.</summary>
    public const ulong SeqSpanMax = 1 << 20;

    private const int Fields = 12;
    private const int CellFields = 8;
    private const int CellFieldsWithExecutor = 9;

    // The cell count is untrusted input, so no more than this capacity is allocated before the cells have been read.
    private const int InitialCellCapacityMax = 64;

    private const int ReusedTablesCellsMax = 1_024;

    // The ID tables, which are reused for all frames that have at most `ReusedTablesCellsMax` cells.
    [ThreadStatic]
    private static (List<WorkflowId> Workflows, List<ulong> Nodes, List<ulong> Writers)? _tables;

    /// <summary>Writes <paramref name="frame"/>.</summary>
    public static void Write(ref MessagePackWriter writer, DeltaFrame frame)
    {
        var (workflows, nodes, writerIds) = TablesOf(frame.Cells);
        var (seqBase, hlcBase) = BasesOf(frame);

        writer.WriteArrayHeader(Fields);
        writer.Write(Version);
        writer.Write(frame.Bucket);
        writer.Write(frame.Writer);
        writer.Write(frame.SeqFrom);
        writer.Write(frame.SeqTo);
        writer.Write(seqBase);
        writer.Write(hlcBase);
        writer.WriteArrayHeader(workflows.Count * 2);
        foreach (var workflow in workflows) { writer.Write(workflow.Place); writer.Write(workflow.Content); }
        writer.WriteArrayHeader(nodes.Count);
        foreach (var node in nodes) writer.Write(node);
        writer.WriteArrayHeader(writerIds.Count);
        foreach (var writerId in writerIds) writer.Write(writerId);
        writer.WriteArrayHeader(frame.Cells.Count);
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            var cell = frame.Cells[index];
            var hasExecutor = ExecutorField.TryFind(cell, out var executorOffset, out var executor);
            writer.WriteArrayHeader(hasExecutor ? CellFieldsWithExecutor : CellFields);
            writer.Write(workflows.BinarySearch(cell.Key.Workflow));
            writer.Write((byte)cell.Key.Kind);
            WriteSubkey(ref writer, cell.Key.Subkey);
            writer.Write(writerIds.BinarySearch(cell.Dot.Writer));
            writer.Write(cell.Dot.Seq - seqBase);
            writer.Write(cell.Timestamp.Value - hlcBase);
            writer.Write(nodes.BinarySearch(cell.Node.Value));
            if (hasExecutor) WriteWithoutExecutor(ref writer, cell, executorOffset, nodes.BinarySearch(executor));
            else writer.Write(cell.Payload.Span);
        }

        if (frame.Context is null) writer.WriteNil();
        else frame.Context.Write(ref writer);
    }

    /// <summary>
    /// Reads a frame. Throws <see cref="MessagePackSerializationException"/> if the bytes aren't a frame. The cells' payloads aren't
    /// validated, so that the receiver can reject a bad cell without losing the others.
    /// </summary>
    public static DeltaFrame Read(ref MessagePackReader reader)
    {
        var header = ReadHeader(ref reader);
        var cells = new List<Cell>(Math.Min(header.CellCount, InitialCellCapacityMax));
        for (var remaining = header.CellCount; remaining > 0; remaining--) cells.Add(ReadCell(ref reader, header));
        var context = reader.TryReadNil() ? null : DotContext.Read(ref reader);
        return new DeltaFrame(header.Bucket, header.Writer, header.SeqFrom, header.SeqTo, cells, context);
    }

    /// <summary>Reads the fields that precede a frame's cells.</summary>
    internal static Header ReadHeader(ref MessagePackReader reader)
    {
        Expect(reader.ReadArrayHeader() == Fields && reader.ReadByte() is > 0 and <= Version);
        var bucket = reader.ReadInt32();
        var writerId = reader.ReadUInt64();
        var seqFrom = reader.ReadUInt64();
        var seqTo = reader.ReadUInt64();
        Expect(bucket is >= 0 and < Buckets.CountOfAll && seqTo <= DotContext.SeqMax);
        Expect(seqTo == 0 || (seqFrom > 0 && seqTo >= seqFrom && seqTo - seqFrom < SeqSpanMax));
        var seqBase = reader.ReadUInt64();
        var hlcBase = reader.ReadUInt64();
        var workflows = ReadWorkflows(ref reader);
        var nodes = ReadNumbers(ref reader);
        var writerIds = ReadNumbers(ref reader);
        return new Header(bucket, writerId, seqFrom, seqTo, seqBase, hlcBase, workflows, nodes, writerIds, reader.ReadArrayHeader());
    }

    /// <summary>Reads the next cell of the frame that has the given header.</summary>
    internal static Cell ReadCell(ref MessagePackReader reader, in Header header)
    {
        var fields = reader.ReadArrayHeader();
        Expect(fields is CellFields or CellFieldsWithExecutor);
        var workflow = Lookup(header.Workflows, reader.ReadInt32());
        var kind = (CellKind)reader.ReadByte();
        var subkey = ReadSubkey(ref reader);
        var dot = new Dot(Lookup(header.Writers, reader.ReadInt32()), checked(header.SeqBase + reader.ReadUInt64()));
        var timestamp = new HlcTimestamp(checked(header.HlcBase + reader.ReadUInt64()));
        var node = new NodeId(Lookup(header.Nodes, reader.ReadInt32()));
        var payload = fields == CellFields ? ReadPayload(ref reader) : ReadWithExecutor(ref reader, header.Nodes);
        return new Cell(new CellKey(workflow, kind, subkey), timestamp, node, dot, payload);
    }

    // Most subkeys are one small number, which is written without an array.
    private static void WriteSubkey(ref MessagePackWriter writer, Subkey subkey)
    {
        if (subkey is { B: 0, C: 0 })
        {
            writer.Write(subkey.A);
            return;
        }

        writer.WriteArrayHeader(3);
        writer.Write(subkey.A);
        writer.Write(subkey.B);
        writer.Write(subkey.C);
    }

    private static Subkey ReadSubkey(ref MessagePackReader reader)
    {
        if (reader.NextMessagePackType != MessagePackType.Array) return new Subkey(reader.ReadUInt64());
        Expect(reader.ReadArrayHeader() == 3);
        return new Subkey(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64());
    }

    private static void WriteWithoutExecutor(ref MessagePackWriter writer, Cell cell, int executorOffset, int executor)
    {
        var (before, after) = ExecutorField.Cut(cell, executorOffset);
        writer.WriteBinHeader(before.Length + after.Length);
        writer.WriteRaw(before.Span);
        writer.WriteRaw(after.Span);
        writer.Write(executor);
    }

    private static byte[] ReadWithExecutor(ref MessagePackReader reader, ulong[] nodes)
    {
        var withoutExecutor = ReadPayload(ref reader);
        var payload = ExecutorField.Insert(withoutExecutor, Lookup(nodes, reader.ReadInt32()));
        Expect(payload is not null);
        return payload!;
    }

    // Builds the ID tables, each sorted and without duplicates. The lists are valid until this thread writes its next frame.
    private static (List<WorkflowId> Workflows, List<ulong> Nodes, List<ulong> Writers) TablesOf(IReadOnlyList<Cell> cells)
    {
        var (workflows, nodes, writers) = cells.Count > ReusedTablesCellsMax ? ([], [], []) : _tables ??= ([], [], []);
        workflows.Clear();
        nodes.Clear();
        writers.Clear();
        for (var index = 0; index < cells.Count; index++)
        {
            var cell = cells[index];
            AddIfNotRecent(workflows, cell.Key.Workflow);
            AddIfNotRecent(writers, cell.Dot.Writer);
            AddIfNotRecent(nodes, cell.Node.Value);
            if (ExecutorField.TryFind(cell, out _, out var executor)) AddIfNotRecent(nodes, executor);
        }

        workflows.SortDistinct();
        nodes.SortDistinct();
        writers.SortDistinct();
        return (workflows, nodes, writers);
    }

    // Skips most duplicates before sorting. It checks the last two values, because the writing node and the executor alternate.
    private static void AddIfNotRecent<T>(List<T> values, T value) where T : IComparable<T>
    {
        if (values.Count > 0 && values[^1].CompareTo(value) == 0) return;
        if (values.Count > 1 && values[^2].CompareTo(value) == 0) return;
        values.Add(value);
    }

    private static (ulong Seq, ulong Hlc) BasesOf(DeltaFrame frame)
    {
        if (frame.Cells.Count == 0) return (0, 0);
        var (seq, hlc) = (ulong.MaxValue, ulong.MaxValue);
        for (var index = 0; index < frame.Cells.Count; index++)
            (seq, hlc) = (Math.Min(seq, frame.Cells[index].Dot.Seq), Math.Min(hlc, frame.Cells[index].Timestamp.Value));
        return (seq, hlc);
    }

    private static WorkflowId[] ReadWorkflows(ref MessagePackReader reader)
    {
        var numbers = reader.ReadArrayHeader();
        Expect(numbers % 2 == 0);
        var workflows = new WorkflowId[numbers / 2];
        for (var index = 0; index < workflows.Length; index++) workflows[index] = new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64());
        return workflows;
    }

    // The allocation is bounded, because `MessagePackReader` rejects an array length that exceeds the remaining bytes.
    private static ulong[] ReadNumbers(ref MessagePackReader reader)
    {
        var numbers = new ulong[reader.ReadArrayHeader()];
        for (var index = 0; index < numbers.Length; index++) numbers[index] = reader.ReadUInt64();
        return numbers;
    }

    private static byte[] ReadPayload(ref MessagePackReader reader)
    {
        var bytes = reader.ReadBytes();
        Expect(bytes is not null);
        return bytes!.Value.IsSingleSegment ? bytes.Value.FirstSpan.ToArray() : bytes.Value.ToArray();
    }

    private static T Lookup<T>(T[] table, int index) =>
        index >= 0 && index < table.Length ? table[index] : throw new MessagePackSerializationException("An index lies outside its table.");

    private static void Expect(bool condition)
    {
        if (!condition) throw new MessagePackSerializationException("This is not a frame.");
    }

    /// <summary>The fields that precede a frame's cells, and the number of cells that follow.</summary>
    internal readonly record struct Header(
        int Bucket, ulong Writer, ulong SeqFrom, ulong SeqTo, ulong SeqBase, ulong HlcBase, WorkflowId[] Workflows, ulong[] Nodes,
        ulong[] Writers, int CellCount);
}
