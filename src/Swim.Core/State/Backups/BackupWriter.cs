using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Produces the bytes of a backup file incrementally: a header block, blocks of cells, and a final block with the hash of everything before
/// it. The caller collects the bytes with <c>TakeBytes</c>. For the format, see docs/internals/backups.md.
/// </summary>
internal sealed class BackupWriter
{
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly ArrayBufferWriter<byte> _content = new();
    private readonly XxHash128 _hash = new();
    private int _blockIndex;

    public void Begin(BackupHead head)
    {
        Write(BackupFormat.Magic);
        WriteUInt32(BackupFormat.Version);
        WriteBlock(BackupBlock.Head, 3, (ref to) =>
        {
            to.Write(head.Cluster);
            to.Write(head.BegunMs);
            to.WritePairs(head.Members, static (ref into, member) =>
            {
                into.Write(member.Id.Value);
                into.Write(member.Epoch);
            });
        });
    }

    public void Add(BackupCells cells) => WriteBlock(BackupBlock.Cells, 2, (ref to) =>
    {
        DeltaFrameCodec.Write(ref to, cells.Frame);
        to.Write(cells.IsArchived);
    });

    public void End(long nowMs) => WriteBlock(BackupBlock.End, 2, (ref to) =>
    {
        to.Write(nowMs);
        to.Write(_hash.GetCurrentHash());
    });

    /// <summary>Returns the bytes that have been produced since the last call.</summary>
    public byte[] TakeBytes()
    {
        var bytes = _output.WrittenSpan.ToArray();
        _output.ResetWrittenCount();
        return bytes;
    }

    private void WriteBlock(BackupBlock kind, int fields, CellPayloads.WriteBody write)
    {
        _content.ResetWrittenCount();
        var writer = new MessagePackWriter(_content);
        writer.WriteArrayHeader(1 + fields);
        writer.Write((byte)kind);
        write(ref writer);
        writer.Flush();

        // A block's index seeds its checksum, so that the reader detects missing, repeated and reordered blocks.
        var block = HistoryFormat.Compress(_content.WrittenSpan, _blockIndex++);
        WriteUInt32((uint)block.Length);
        Write(block);
    }

    private void WriteUInt32(uint number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, number);
        Write(bytes);
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        _output.Write(bytes);
        _hash.Append(bytes);
    }
}
